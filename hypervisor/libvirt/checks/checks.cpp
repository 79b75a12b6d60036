#include "hypervisor/libvirt/checks/checks.hpp"

#include <net/if.h>

#include <algorithm>
#include <pugixml.hpp>

#include "hypervisor/libvirt/checks/host_cpu.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/host/libvirt_setup.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/xml/blockers.hpp"

namespace dwcp::libvirt {
namespace {

constexpr unsigned long libvirt_least = 9'000'000;  // that the relayed calls were tried with
constexpr unsigned long libvirt_with_zstd = 9'004'000;
constexpr unsigned long libvirt_with_ack = 10'005'000, qemu_with_ack = 8'001'000;
constexpr unsigned long qemu_with_sync_timer = 9'002'000;
constexpr unsigned long qemu_least = 7'002'000;           // whose stream engine/qemu_stream reads
constexpr unsigned long qemu_emulated_least = 9'000'000;  // without KVM: older ones lose the guest's writes on the way

// An emulated processor's writes can be missed by the dirty bitmap (fixed in QEMU 9.0).
std::string emulation_objection(const std::string& virt_type, unsigned long version) {
  if (virt_type != "qemu" || version >= qemu_emulated_least) return {};
  return "QEMU " + version_text(version) + " corrupts guests without KVM when they migrate; upgrade to 9.0 or newer";
}

void check_machine(virConnectPtr connection, const DomainFacts& facts) {
  std::string xml;
  try {
    xml = machine_capabilities(connection, facts);
  } catch (const Error& error) {
    refuse(error.detail());
  }
  if (facts.cpu_mode != "custom" || facts.cpu_model.empty()) return;
  pugi::xml_document capabilities;
  capabilities.load_string(xml.c_str());
  const auto cpu = capabilities.child("domainCapabilities").child("cpu");
  const auto custom = cpu.find_child_by_attribute("mode", "name", "custom");
  for (const auto& model : custom.children("model"))
    if (facts.cpu_model == model.child_value()) return;
  refuse("its QEMU does not support the guest's CPU model '" + facts.cpu_model + "'");
}

// One that libvirt knows already, by its name or its UUID; running ones were seen by the engine.
void check_is_new(virConnectPtr connection, const VmId& vm, const std::string& uuid) {
  const auto exists = [](const std::string& what) { throw Error(Errc::already_exists, what); };
  if (const Domain namesake = look_up(connection, vm)) {
    const bool off = !is_active(namesake.get());
    const std::string where = "is already defined here" + std::string(off ? " and shut off" : "");
    if (uuid == uuid_of(namesake.get()))
      exists("guest '" + vm.text + "' " + where + "; remove its definition with virsh undefine " + vm.text +
             " --keep-nvram --keep-tpm on this host (its disks are kept)");
    exists("another guest called '" + vm.text + "' " + where + "; rename one of them (virsh domrename)");
  }
  const Domain twin = find_by_uuid(connection, uuid);
  if (twin)
    exists("guest '" + domain_name(twin.get()) + "' on this host has the UUID of guest '" + vm.text +
           "'; give one of them a new UUID");
}

void check_networks(virConnectPtr connection, const DomainFacts& facts, const std::string& context) {
  for (const std::string& bridge : facts.bridges)
    if (!std::filesystem::exists("/sys/class/net/" + bridge)) refuse("there is no bridge '" + bridge + "'" + context);
  for (const std::string& name : facts.networks)
    if (!has_active_network(connection, name)) refuse("there is no active network '" + name + "'" + context);
}

// The generic driver has no migration support. About any other, libvirt asks QEMU.
bool may_migrate(const std::string& device) {
  std::error_code missing;
  const auto driver = std::filesystem::read_symlink("/sys/bus/" + device + "/driver", missing);
  return !missing && driver.filename() != "vfio-pci";
}

void check_pending(virConnectPtr connection, const VmId& vm, const std::string& pending_xml) {
  if (pending_xml.empty()) return;
  const DomainFacts pending = read_domain(pending_xml).value();
  const std::string undo = "undo that change (virsh edit " + vm.text + ")";
  if (!pending.immobile.empty())
    refuse("at its next start, guest '" + vm.text + "' uses " + pending.immobile.front() +
           ", whose address refers to a different device here; " + undo);
  check_networks(connection, pending, ", which the guest needs at its next start; create it, or " + undo);
}

}  // namespace

void check_versions(virConnectPtr connection) {
  const unsigned long daemon = daemon_version(connection);
  if (daemon < libvirt_least)
    throw Error(Errc::bad_configuration, "libvirt " + version_text(daemon) + " is too old; upgrade to " +
                                             version_text(libvirt_least) + " or newer");
  const unsigned long qemu = default_qemu_version(connection);
  if (qemu < qemu_least)
    throw Error(Errc::bad_configuration,
                "QEMU " + version_text(qemu) + " is too old; upgrade to " + version_text(qemu_least) + " or newer");
}

bool knows_zstd(virConnectPtr connection) {
  return std::min(daemon_version(connection), client_version()) >= libvirt_with_zstd;
}

bool acknowledges_switchover(virConnectPtr connection) {
  return daemon_version(connection) >= libvirt_with_ack && default_qemu_version(connection) >= qemu_with_ack;
}

void check_staging(const DomainFacts& facts, bool acknowledged) {
  if (!acknowledged)
    throw Error(Errc::version_mismatch, "staging needs libvirt " + version_text(libvirt_with_ack) + " and QEMU " +
                                            version_text(qemu_with_ack) + " or newer on both hosts");
  if (!facts.vfio.empty()) throw Error(Errc::version_mismatch, "a guest with a VFIO device cannot be staged");
}

bool timer_can_hide_writes(const DomainFacts& facts, unsigned long qemu) {
  return facts.virt_type == "qemu" && qemu >= qemu_with_sync_timer;
}

void check_departure(virConnectPtr connection, const VmId& vm, const DomainFacts& facts, unsigned long qemu) {
  const auto stays = [&](const std::string& why) {
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' cannot be migrated: " + why);
  };
  if (const auto objection = emulation_objection(facts.virt_type, qemu); !objection.empty()) stays(objection);
  if (std::ssize(facts.immobile) > std::ranges::count_if(facts.vfio, may_migrate))
    stays("it uses " + facts.immobile.front());
  const Domain domain = must_find(connection, vm);
  if (const auto blocker = migration_blocker(read_xml(domain.get(), 0)); !blocker.empty()) stays(blocker);
  if (forces_migration_tls())
    stays(
        "qemu.conf has migrate_tls_force = 1, and QEMU reaches the agent over a local socket without TLS; "
        "set it to 0 and restart libvirtd");
  if (const unsigned count = snapshot_count(domain.get()); count > 0)
    stays("it has " + std::to_string(count) +
          " snapshots in libvirt, which cannot be migrated; remove each with virsh snapshot-delete " + vm.text +
          " NAME --metadata (the disk is not changed)");
}

void check_landing(virConnectPtr connection, const std::string& host_uuid, const VmId& vm, const Description& offered,
                   Bytes memory) {
  const auto facts = read_domain(offered.xml);
  if (!facts) throw Error(facts.error());
  const unsigned long qemu = default_qemu_version(connection);
  if (const auto objection = emulation_objection(facts->virt_type, qemu); !objection.empty()) refuse(objection);
  for (const std::string& device : facts->vfio)
    if (!may_migrate(device)) refuse("device " + device + " is missing here, or its driver cannot migrate");
  if (!offered.host_uuid.empty() && offered.host_uuid == host_uuid)
    refuse("both hosts have the host UUID " + offered.host_uuid +
           ", so libvirt treats them as the same host; set host_uuid " +
           "in libvirtd.conf on one of them (generate it with uuidgen) and restart its libvirtd");
  check_is_new(connection, vm, facts->uuid);
  check_surroundings(connection, vm, *facts, memory);
  for (const std::string& nic : required_host_nics(offered.xml))
    if (nic.size() < IF_NAMESIZE && if_nametoindex(nic.c_str()) == 0 && errno == ENODEV && !has_qemu_hook())
      refuse("there is no network device '" + nic + "', which a NIC of the guest uses; create it");
  check_host_cpu(connection, offered.xml, offered.host_cpu);
  check_secrets(connection, offered.xml);
  check_pending(connection, vm, offered.pending_xml);
}

void check_secrets(virConnectPtr connection, const std::string& xml) {
  for (const RequiredSecret& secret : required_secrets(xml))
    if (lacks_secret(connection, secret.type, secret.uuid, secret.usage) && !has_qemu_hook())
      refuse(secret.user + " needs the libvirt secret " + secret.uuid + secret.usage +
             ", which is missing here; define it (virsh secret-define, virsh secret-set-value)");
}

void check_surroundings(virConnectPtr connection, const VmId& vm, const DomainFacts& facts, Bytes memory) {
  if (const auto objection = memory_objection(vm.text, memory, facts, read_host_memory()); !objection.empty())
    refuse(objection);
  if (const auto objection = display_objection(facts.displays, addresses_of_this_host()); !objection.empty())
    refuse(objection);
  check_machine(connection, facts);
  check_networks(connection, facts, "; create it, or use another one (--map)");
}

}  // namespace dwcp::libvirt
