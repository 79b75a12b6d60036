#include "hypervisor/libvirt/checks/offers.hpp"

#include <algorithm>
#include <array>

#include "engine/base/hex.hpp"
#include "engine/migration/encoding_config.hpp"
#include "hypervisor/libvirt/checks/checks.hpp"
#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/daemon/migration_call.hpp"
#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/offer/mapping.hpp"
#include "hypervisor/libvirt/xml/blockers.hpp"

namespace dwcp::libvirt {
namespace {

// A start would consume the saved state.
void check_not_saved(virDomainPtr domain, const VmId& vm) {
  if (has_managed_save(domain))
    refuse("guest '" + vm.text + "' has a managed save image; restore it first (virsh start --paused " + vm.text + ")");
}

}  // namespace

Leaving describe_guest(virConnectPtr connection, Calls& calls, HostDisks& disks, const VmId& vm,
                       const migration::MoveOptions& options, const std::string& token, const std::string& mark) {
  const Domain domain = must_find(connection, vm);
  Description description;
  description.token = token;
  description.xml = read_xml(domain.get(), VIR_DOMAIN_XML_MIGRATABLE);
  description.qemu_version = qemu_version_of(connection, vm);
  const auto qemu = [&] {
    const auto process = process_of(vm);
    return process ? process : user_of_qemu(calls.capabilities(connection), description.xml);
  };
  if (options.recover) return Leaving{description, nullptr, qemu()};  // it was checked when it left
  const DomainFacts facts = read_domain(description.xml).value();
  check_departure(connection, vm, facts, description.qemu_version);
  description.can_map = true;
  description.map = options.map;
  description.checkpoints = checkpoints_of(domain.get());
  description.was_off = state_of(domain.get()) == migration::GuestState::absent;
  if (description.was_off) check_not_saved(domain.get(), vm);
  description.autostart = has_autostart(domain.get());
  description.host_uuid = calls.capabilities(connection).host_uuid;
  std::shared_ptr<SharedMarks> marks = disks.describe(domain.get(), facts, options, mark, description);
  return Leaving{std::move(description), std::move(marks), qemu()};
}

std::string offer_text(const VmId& vm, const Description& description) {
  std::string text = to_text(description);
  if (text.size() <= migration::GuestOffer::description_max) return text;
  throw Error(Errc::hypervisor_failed,
              "the description of guest '" + vm.text + "' has " + std::to_string(text.size()) +
                  " bytes; the limit is " + std::to_string(migration::GuestOffer::description_max) +
                  (description.checkpoints.empty() ? "" : "; delete old checkpoints (virsh checkpoint-delete)"));
}

migration::GuestOffer make_offer(const VmId& vm, const migration::GuestInfo& guest,
                                 const migration::MoveOptions& options, const Description& description) {
  return {guest, options, offer_text(vm, description), encoding_blocker(description.xml)};
}

void hold_state(virConnectPtr connection, const HeldGuests& held, const VmId& vm, bool offline) {
  const Domain domain = must_find(connection, vm);
  const migration::GuestState state = state_of(domain.get());
  held.set_pauser(vm, Pauser::nobody);
  if (state == migration::GuestState::absent && offline) {
    check_not_saved(domain.get(), vm);
    held.set(vm, Hold::starting);
    require(start_domain(domain.get(), VIR_DOMAIN_START_PAUSED),
            "starting guest '" + vm.text + "' paused, for its offline migration");
  } else if (!offline || held.of(vm) != Hold::starting) {  // else this call is being repeated
    held.set(vm, state == migration::GuestState::paused ? Hold::paused : Hold::none);
  }
}

std::vector<std::pair<std::string, std::string>> mapped_definitions(virConnectPtr connection, const VmId& vm,
                                                                    const std::vector<std::string>& rules) {
  if (rules.empty()) return {};
  const Domain domain = must_find(connection, vm);
  const migration::NameMap map(rules);
  bool changed = false;
  const auto mapped = [&](unsigned flags) {
    const std::string xml = read_xml(domain.get(), flags | VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_MIGRATABLE);
    std::string result = mapped_xml(xml, map);
    changed = changed || result != xml;
    return result;
  };
  const std::string live = mapped(0), next = mapped(VIR_DOMAIN_XML_INACTIVE);
  if (!changed) return {};
  return {{VIR_MIGRATE_PARAM_DEST_XML, live}, {VIR_MIGRATE_PARAM_PERSIST_XML, next}};
}

Description admit_guest(virConnectPtr connection, Calls& calls, const VmId& vm, const migration::GuestOffer& offer,
                        const std::vector<std::string>& own_rules) {
  Description description = parse_description(offer.description).value();
  if (offer.options.recover) return description;
  if (description.can_map) description.map.insert(description.map.end(), own_rules.begin(), own_rules.end());
  apply_map(description, migration::NameMap(description.map));
  for (auto* disks : {&description.disks, &description.pending_disks})
    for (Disk& disk : *disks) locate_volume(connection, disk);
  const Bytes memory = description.was_off ? Bytes(0) : offer.guest.memory;  // it touches none
  check_landing(connection, calls.capabilities(connection).host_uuid, vm, description, memory);
  if (offer.options.movement == migration::Movement::pre_copy) {
    HostMemory host = read_host_memory();
    const Bytes index = migration::index_memory(offer.guest.memory);
    host.available -= std::min(host.available, index);
    const std::string objection = memory_objection(vm.text, memory, read_domain(description.xml).value(), host);
    if (!objection.empty()) refuse(objection + " after " + to_string(index) + " for decoding; use --carry");
  }
  return description;
}

Description without_copied_disks(virConnectPtr connection, Calls& calls, const HostDisks& disks, const VmId& vm,
                                 const migration::GuestOffer& offer, const std::vector<std::string>& own_rules) {
  Description description = admit_guest(connection, calls, vm, offer, own_rules);
  const Agreement agreed = disks.check(connection, vm, description, offer.options.copy_disks);
  std::erase_if(description.disks, [&](const Disk& disk) { return std::ranges::contains(agreed.copy, disk.target); });
  return description;
}

void record_throttle(platform::Platform& platform, const VmId& vm, unsigned throttle_max) {
  const ThrottleSteps steps = throttle_steps(throttle_max);
  if (steps.first == 0) return;
  platform.record("libvirt.throttle",
                  {{"vm", vm.text},
                   {"percent", steps.first},
                   {"reason",
                    "libvirt cannot cap QEMU's auto-converge: throttling starts at the limit when the dirty rate "
                    "exceeds the path's throughput, and may rise by 1 % for every two rounds without progress"}});
}

std::string token(platform::Platform& platform) {
  std::array<std::byte, 8> random{};
  platform.entropy(random);
  return to_hex(random);
}

}  // namespace dwcp::libvirt
