#include "hypervisor/libvirt/failover/restart.hpp"

#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

#include "hypervisor/libvirt/checks/checks.hpp"
#include "hypervisor/libvirt/checks/firmware_state.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/host/device_names.hpp"
#include "hypervisor/libvirt/host/objections.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestState;

bool is_medium(const Disk& disk) { return disk.removable && disk.use == DiskUse::read_only; }

}  // namespace

std::string network_of_disk(const Disk& disk) {
  return disk.file ? network_file_system(disk.path) : device_facts_of(disk.path).network;
}

std::string tie_of(const std::string& vm, const DomainFacts& facts, const NetworkOf& network_of) {
  if (!facts.immobile.empty()) return "guest '" + vm + "' uses " + facts.immobile.front();
  for (const RemoteDisk& disk : facts.remote_disks)
    if (disk.kind.ends_with(" storage"))  // a device of the host's that QEMU drives by itself
      return "disk " + disk.target + " of guest '" + vm + "' is " + disk.kind + " local to this host";
  for (const Disk& disk : facts.disks) {
    if (is_medium(disk)) continue;
    const std::string right = "; use shared storage that has the same path on the other hosts";
    if (network_of(disk).empty())
      return name_of(disk) + " of guest '" + vm + "' appears to be on local storage" + right;
    for (const std::string& file : disk.beneath)
      if (Disk below{.path = file}; network_of(below).empty())
        return name_of(disk) + " of guest '" + vm + "' has the backing file " + file + ", which is on local storage" +
               right;
  }
  return {};
}

std::string without_own_media(const std::string& xml, const NetworkOf& network_of) {
  const auto facts = read_domain(xml);
  pugi::xml_document document;
  if (!facts || !document.load_buffer(xml.data(), xml.size())) return xml;
  for (pugi::xml_node node : document.child("domain").child("devices").children("disk")) {
    const std::string target = node.child("target").attribute("dev").value();
    const auto disk = std::ranges::find(facts->disks, target, &Disk::target);
    if (disk != facts->disks.end() && is_medium(*disk) && network_of(*disk).empty()) node.remove_child("source");
  }
  std::ostringstream text;
  document.save(text, "", pugi::format_raw | pugi::format_no_declaration);
  return text.str();
}

// By libvirt's lock manager, or by QEMU's own locks.
bool says_locked(int code, std::string_view why) {
  return code == VIR_ERR_RESOURCE_BUSY ||
         (why.find("Failed to get ") != std::string_view::npos && why.find("\" lock") != std::string_view::npos);
}

std::string definition_of(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const std::string xml = read_xml(domain.get(), VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE);
  DomainFacts facts = read_domain(xml).value();
  find_volumes(connection, facts);
  for (Disk& disk : facts.disks)
    if (disk.file && disk.format == "qcow2" && !is_medium(disk))
      for (const std::filesystem::path& file : files_beneath(disk.path)) disk.beneath.push_back(file.string());
  if (const std::string tie = tie_of(vm.text, facts, network_of_disk); !tie.empty()) refuse(tie);
  const bool transient = !is_persistent(domain.get());
  if (const std::string error = firmware_state_error(xml, transient, locate_state); !error.empty()) refuse(error);
  if (has_autostart(domain.get()))
    refuse("guest '" + vm.text +
           "' has autostart enabled and could run twice after a failover; run 'virsh autostart --disable " + vm.text +
           "': dwcp restarts it on the host that owns it");
  return without_own_media(xml, network_of_disk);
}

std::string start_objection(virConnectPtr connection, const VmId& vm, const std::string& definition,
                            FirmwareState firmware) {
  DomainFacts facts = read_domain(definition).value();
  try {
    find_volumes(connection, facts);
    for (const Disk& disk : facts.disks) {
      std::error_code ignored;
      const auto there = std::filesystem::status(disk.path, ignored).type();
      if (!is_medium(disk) && there == std::filesystem::file_type::not_found)
        refuse(name_of(disk) + " of guest '" + vm.text + "' is missing here");
    }
    if (firmware == FirmwareState::shared)
      if (const std::string error = firmware_state_error(definition, false, locate_state); !error.empty())
        refuse(error);
    check_surroundings(connection, vm, facts, facts.memory);
    check_secrets(connection, definition);
  } catch (const Error& error) {
    if (!is_connected(connection)) throw;
    return error.detail();
  }
  return {};
}

void start_anew(virConnectPtr connection, const VmId& vm, const std::string& definition, FirmwareState firmware) {
  const std::string uuid = read_domain(definition).value().uuid;
  const Domain before = find_by_uuid(connection, uuid);
  if (before && state_of(before.get()) != GuestState::absent) return;
  if (const std::string why = start_objection(connection, vm, definition, firmware); !why.empty()) refuse(why);
  const Domain domain = define_domain(connection, definition, "defining guest '" + vm.text + "'");
  // What was saved of it here is older than its disks.
  const Refusal refusal = start_domain(domain.get(), VIR_DOMAIN_START_FORCE_BOOT);
  if (!refusal) return;
  const std::string& why = refusal->message;
  const bool locked = says_locked(refusal->code, why);
  if (!is_connected(connection))
    throw Error(Errc::unreachable, "the libvirt daemon disconnected while starting guest '" + vm.text + "'");
  if (state_of(domain.get()) != GuestState::absent) return;  // an order before this one did it
  if (!before) undefine_domain(domain.get());
  if (locked)
    throw Error(ErrorKind::still_active,
                "a disk of guest '" + vm.text +
                    "' is locked: another host may still be running the guest, or the file server has not yet noticed "
                    "that the host is down; retrying until the lock is released");
  throw Error(Errc::hypervisor_failed, "starting guest '" + vm.text + "': " + why);
}

Task<std::string> definition_of(Calls& calls, const VmId& vm) {
  return calls.run([vm](virConnectPtr connection) { return definition_of(connection, vm); });
}

Task<void> start_anew(Calls& calls, const VmId& vm, const std::string& definition) {
  return calls.run([vm, definition](virConnectPtr connection) { start_anew(connection, vm, definition); });
}

Task<std::optional<std::string>> start_objection(Calls& calls, const VmId& vm, const std::string& definition) {
  return calls.run([vm, definition](virConnectPtr connection) -> std::optional<std::string> {
    return start_objection(connection, vm, definition);
  });
}

void cut_off_guest(virConnectPtr connection, const VmId& vm) {
  const Domain domain = look_up(connection, vm);
  if (!domain || state_of(domain.get()) == GuestState::absent) return;
  const Refusal refusal = destroy_domain(domain.get());
  if (refusal && state_of(domain.get()) != GuestState::absent) require(refusal, "destroying guest '" + vm.text + "'");
}

}  // namespace dwcp::libvirt
