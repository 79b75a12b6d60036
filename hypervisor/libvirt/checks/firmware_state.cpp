#include "hypervisor/libvirt/checks/firmware_state.hpp"

#include <fstream>
#include <pugixml.hpp>

#include "hypervisor/libvirt/host/device_names.hpp"
#include "hypervisor/libvirt/host/libvirt_setup.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {
namespace {

constexpr const char* qemu_conf_path = "/etc/libvirt/qemu.conf";

struct StateLocation {
  std::string path;    // empty: nothing is stored on the host
  std::string remedy;  // if the path is local
};

std::string attribute_of(const pugi::xml_node& node, const char* name) { return node.attribute(name).value(); }

StateLocation tpm_location(const pugi::xml_node& domain, const pugi::xml_node& backend) {
  if (std::string path = attribute_of(backend.child("source"), "path"); !path.empty())
    return {path, "move it to shared storage and change the TPM's <source> (virsh edit)"};
  const std::string directory = default_tpm_directory;
  return {
      directory + "/" + domain.child_value("uuid") + (attribute_of(backend, "version") == "1.2" ? "/tpm1.2" : "/tpm2"),
      "move " + directory + " to shared storage and mount it there on every host"};
}

std::string location_error(const std::string& what, const StateLocation& location, const LocateState& locate) {
  if (location.path.empty()) return {};
  const StateStorage storage = locate(location.path);
  if (storage == StateStorage::shared) return {};
  const std::string subject = what + " (" + location.path + ")";
  if (storage == StateStorage::local)
    return subject + " is on this host's local storage and does not survive a failover; " + location.remedy;
  return subject +
         " is missing on this host, and libvirt would create an empty one; mount the shared storage that holds it";
}

}  // namespace

std::string uefi_variables_path(const pugi::xml_node& domain) {
  const auto os = domain.child("os"), loader = os.child("loader"), nvram = os.child("nvram");
  if (attribute_of(loader, "stateless") == "yes" || attribute_of(nvram, "type") == "network") return {};
  for (const char* key : {"file", "dev"})
    if (std::string path = attribute_of(nvram.child("source"), key); !path.empty()) return path;
  if (*nvram.child_value()) return nvram.child_value();
  const bool flash = attribute_of(loader, "type") == "pflash";
  if (flash && *loader.child_value() && attribute_of(loader, "readonly") != "yes")
    return loader.child_value();  // code and variables in one image
  if (!flash && attribute_of(os, "firmware") != "efi") return {};
  // libvirt 9.0 selects the firmware at each start, and keeps the path out of the persistent definition.
  return std::string(default_nvram_directory) + "/" + domain.child_value("name") + "_VARS.fd";
}

std::string tpm_state_directory(const pugi::xml_node& domain, const pugi::xml_node& backend) {
  return tpm_location(domain, backend).path;
}

bool is_declared_shared(const std::filesystem::path& path, const std::string& qemu_conf) {
  const std::vector<std::string> names = setting_values(qemu_conf, "shared_filesystems");
  const std::vector<std::filesystem::path> directories(names.begin(), names.end());
  return may_lie_at(path, directories);
}

StateStorage locate_state(const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  std::error_code unreadable;  // NFS with root_squash hides the content of swtpm's directory, but not the directory
  const fs::file_type type = fs::status(path, unreadable).type();
  const bool device = type == fs::file_type::block;
  if (type == fs::file_type::not_found || (!device && fs::is_empty(path, unreadable))) return StateStorage::missing;
  std::string network = device ? device_facts_of(path).network : network_file_system(path);
  if (type == fs::file_type::none) network = network_file_system(path.parent_path());
  if (!network.empty()) return StateStorage::shared;
  std::string qemu_conf;
  std::getline(std::ifstream(qemu_conf_path), qemu_conf, '\0');
  return is_declared_shared(path, qemu_conf) ? StateStorage::shared : StateStorage::local;
}

std::string firmware_state_error(const std::string& domain_xml, bool transient, const LocateState& locate) {
  pugi::xml_document document;
  document.load_buffer(domain_xml.data(), domain_xml.size());
  const auto domain = document.child("domain");
  const std::string guest = "guest '" + std::string(domain.child_value("name")) + "'";
  std::string errors;
  const auto add = [&](const std::string& error) {
    errors += (errors.empty() || error.empty() ? "" : "; also, ") + error;
  };
  for (const auto& tpm : domain.child("devices").children("tpm")) {
    const auto backend = tpm.child("backend");
    if (const std::string type = attribute_of(backend, "type"); type != "emulator") {
      add("the TPM of " + guest + " has backend '" + type + "', which is bound to its host; use backend 'emulator'");
      continue;
    }
    add(location_error("the TPM state of " + guest, tpm_location(domain, backend), locate));
    if (transient && attribute_of(backend, "persistent_state") != "yes")
      add(guest + " is transient, so libvirt deletes its TPM state when it stops; make it persistent (virsh define)");
  }
  add(location_error(
      "the UEFI variable store of " + guest,
      {uefi_variables_path(domain), "move it to shared storage and set <nvram> to the new path (virsh edit)"}, locate));
  return errors;
}

}  // namespace dwcp::libvirt
