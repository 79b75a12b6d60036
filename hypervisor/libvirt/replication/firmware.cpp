#include "hypervisor/libvirt/replication/firmware.hpp"

#include <fcntl.h>

#include "hypervisor/libvirt/checks/firmware_state.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"

namespace dwcp::libvirt::replicas {
namespace {

fs::path default_nvram(const std::string& name) { return fs::path(default_nvram_directory) / (name + "_VARS.fd"); }

// A renamed guest keeps the file of its old name.
bool is_nvram_of_another_guest(virConnectPtr connection, const fs::path& path, const std::string& uuid) {
  for (const auto& guests : {active_guests(connection), inactive_guests(connection)})
    for (const VmId& vm : guests)
      if (const Domain domain = look_up(connection, vm); domain && uuid_of(domain.get()) != uuid)
        if (firmware_files(Definition(read_xml(domain.get(), 0))).nvram == path) return true;
  return false;
}

// The directories belong to QEMU's and swtpm's users, so no link in them is followed.
void install_file(const fs::path& path, const std::string& contents) {
  make_directory(path.parent_path(), 0711);
  if (fs::is_regular_file(fs::symlink_status(path)) && read_file(path) == contents) return;
  const fs::path fresh = path.string() + ".dwcp-new";
  remove_file(fresh);
  Descriptor(fresh, O_WRONLY | O_CREAT | O_EXCL).write(contents);
  sync_path(fresh);
  if (is_occupied(path)) fs::rename(path, path.string() + ".dwcp-replaced");
  move_file(fresh, path);
}

std::string write_obstacle(const fs::path& directory) {
  if (::access((fs::exists(directory) ? directory : directory.parent_path()).c_str(), W_OK) == 0) return {};
  return "the agent cannot write to " + directory.string() +
         "; create it, add it to the unit's ReadWritePaths, and restart the agent";
}

}  // namespace

FirmwareFiles firmware_files(const Definition& definition) {
  FirmwareFiles files{uefi_variables_path(definition.domain()), {}};
  if (const pugi::xml_node backend = definition.devices().child("tpm").child("backend")) {
    const bool old = backend.attribute("version").value() == std::string_view("1.2");
    files.tpm =
        fs::path(tpm_state_directory(definition.domain(), backend)) / (old ? "tpm-00.permall" : "tpm2-00.permall");
  }
  return files;
}

void read_firmware(const Definition& live, GuestState& into) {
  const FirmwareFiles files = firmware_files(live);
  if (!files.nvram.empty()) into.packed_nvram = pack(read_file(files.nvram, GuestState::nvram_max));
  if (!files.tpm.empty()) into.packed_tpm = pack(read_file(files.tpm, GuestState::tpm_max));
}

std::string firmware_obstacle(virConnectPtr connection, const Definition& definition, const GuestState& state) {
  for (const char* part : {"loader", "kernel", "initrd"}) {
    const std::string path = definition.domain().child("os").child_value(part);
    if (std::error_code hidden; !path.empty() && fs::status(path, hidden).type() == fs::file_type::not_found)
      return std::string("the guest's ") + part + " " + path + " is missing here; install the same file";
  }
  const std::string secret =
      definition.devices().first_element_by_path("tpm/backend/encryption").attribute("secret").value();
  if (!secret.empty() && !secret_uuid(connection, secret, {}))
    return "the TPM state is encrypted with secret '" + secret + "'; define it on this host";
  std::string obstacle = state.packed_nvram.empty() ? "" : write_obstacle(default_nvram_directory);
  return obstacle.empty() && !state.packed_tpm.empty() ? write_obstacle(default_tpm_directory) : obstacle;
}

void install_firmware(virConnectPtr connection, Definition& definition, const GuestState& state,
                      const QemuProcess& qemu) {
  definition.use_default_tpm_directory();
  const FirmwareFiles files = firmware_files(definition);
  // libvirt gives the directory and its files to swtpm's user at each start.
  if (!files.tpm.empty() && !state.packed_tpm.empty())
    install_file(files.tpm, unpack(state.packed_tpm, GuestState::tpm_max));
  if (files.nvram.empty()) return;
  fs::path nvram = default_nvram(definition.name());
  if (is_nvram_of_another_guest(connection, nvram, definition.uuid())) nvram = default_nvram(definition.uuid());
  if (nvram != files.nvram) definition.set_nvram(nvram);
  if (state.packed_nvram.empty()) return;
  install_file(nvram, unpack(state.packed_nvram, GuestState::nvram_max));
  give_to_qemu(nvram, qemu);
}

void remove_firmware(const std::string& name, const std::string& uuid) {
  for (const fs::path& path : {default_nvram(name), fs::path(default_tpm_directory) / uuid})
    if (is_occupied(path)) fs::remove_all(path);
}

}  // namespace dwcp::libvirt::replicas
