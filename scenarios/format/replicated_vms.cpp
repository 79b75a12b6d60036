#include "scenarios/format/replicated_vms.hpp"

#include "scenarios/format/fidelity.hpp"

namespace dwcp::scenarios {
namespace {

std::string why_not_replicable(const Scenario& scenario, const Vm& vm) {
  if (!scenario.cluster) return "replication needs a cluster; add 'cluster: {}'";
  if (scenario.world != WorldKind::sim) return "replication needs 'world: sim'";
  if (vm.replicate && vm.replicate->to == vm.host) return "it runs on '" + vm.host + "'; choose another host or site";
  return model::replication_obstacle(modelled_disks(vm), is_fleet(scenario));
}

// The VM whose replica the event needs: empty for a whole site, null for other events.
const std::string* needed_replica(const Event& event) {
  if (const auto* one = event.as<UnreplicateEvent>()) return &one->vm;
  if (const auto* one = event.as<VerifyEvent>()) return &one->vm;
  if (const auto* one = event.as<SyncEvent>()) return &one->vm;
  if (const auto* one = event.as<DiscardEvent>()) return &one->vm;
  if (const auto* one = event.as<ScrubEvent>()) return &one->vm;
  if (const auto* one = event.as<CommitEvent>()) return &one->vm;
  if (const auto* one = event.as<FailoverEvent>()) return &one->vm;
  if (const auto* one = event.as<DrillEvent>()) return &one->vm;
  return nullptr;
}

}  // namespace

std::set<std::string> replicated_vms(const Scenario& scenario) {
  std::set<std::string> vms;
  for (const auto& [name, vm] : scenario.vms)
    if (vm.replicate) vms.insert(name);
  for (const Event& event : scenario.events)
    if (const auto* replicate = event.as<ReplicateEvent>()) vms.insert(replicate->vm);
  return vms;
}

std::vector<const ReplicationKeys*> replication_settings(const Scenario& scenario, const std::string& vm) {
  std::vector<const ReplicationKeys*> settings;
  if (const auto& keys = scenario.vms.at(vm).replicate) settings.push_back(&*keys);
  for (const Event& event : scenario.events)
    if (const auto* replicate = event.as<ReplicateEvent>(); replicate && replicate->vm == vm)
      settings.push_back(replicate);
  return settings;
}

std::vector<model::DiskConfig> modelled_disks(const Vm& vm) {
  std::vector<model::DiskConfig> disks;
  for (const auto& [name, disk] : vm.disks) {
    model::DiskConfig config{
        name, disk.grow ? disk.grow->size : disk.size, disk.shared, disk.filled.value, disk.writes, disk.write_size};
    if (disk.grow) config.growth = model::DiskConfig::Growth{TimePoint(disk.grow->at), disk.size};
    if (disk.attach_at) config.growth = model::DiskConfig::Growth{TimePoint(*disk.attach_at)};
    config.image = disk.image;
    disks.push_back(std::move(config));
  }
  return disks;
}

std::vector<Problem> problems_of_replication(const Scenario& scenario, const Document& document) {
  std::vector<Problem> problems;
  std::set<std::string> reported, names;
  const auto report = [&](const std::string& pointer, const std::string& text) {
    if (reported.insert(pointer).second) problems.push_back({document.position(pointer), text});
  };
  const std::set<std::string> replicated = replicated_vms(scenario);
  for (const auto& [key, vm] : scenario.vms) {
    const std::string at = "/vms/" + escape_step(vm.entry);
    for (const model::DiskConfig& config : modelled_disks(vm)) {
      const GuestDisk& disk = vm.disks.at(config.name);
      if (!config.growth && disk.write_size == GuestDisk().write_size)
        continue;  // its other keys are checked elsewhere
      const std::string place = at + "/disks/" + escape_step(config.name);
      if (disk.grow && disk.attach_at) report(place, "a disk cannot have both 'attach_at' and 'grow'; remove one");
      if (const auto valid = config.check(); !valid) report(place, valid.error().detail);
    }
    if (!replicated.contains(key)) continue;
    if (const std::string why = why_not_replicable(scenario, vm); !why.empty())
      report(at, "VM '" + key + "' cannot be replicated: " + why);
    if (const std::string name = vm.name.value_or(key); !names.insert(name).second)
      report(at, "two replicated VMs are named '" + name + "'; rename one");
  }
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const RecoveryKeys* recovery = scenario.events[i].as<FailoverEvent>();
    if (!recovery) recovery = scenario.events[i].as<DrillEvent>();
    if (recovery && !recovery->from.empty() && recovery->vm.empty())
      report("/events/" + std::to_string(i), "'from' reads one VM from a bucket; replace 'site' with 'vm'");
    const std::string* vm = needed_replica(scenario.events[i]);
    if (vm && (vm->empty() ? replicated.empty() : scenario.vms.contains(*vm) && !replicated.contains(*vm)))
      report("/events/" + std::to_string(i),
             (vm->empty() ? "no VM is" : "VM '" + *vm + "' is never") + " replicated; add 'replicate' to the VM");
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    if (const auto* tamper = scenario.faults[i].as<TamperFault>();
        tamper && scenario.vms.contains(tamper->vm) && !replicated.contains(tamper->vm))
      report("/faults/" + std::to_string(i), "VM '" + tamper->vm + "' is never replicated; add 'replicate' to the VM");
  return problems;
}

}  // namespace dwcp::scenarios
