#include "engine/node/replication/context.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"

namespace dwcp::node {

replication::Replicating& ReplicationContext::hypervisor() const {
  if (auto* const able = dynamic_cast<replication::Replicating*>(&node.hypervisor())) return *able;
  throw Error(ErrorKind::not_supported, "the hypervisor of host '" + self.text + "' does not support replication");
}

Task<void> ReplicationContext::start_guest(VmId vm, std::string uuid) {
  co_await hypervisor().start_defined(vm, uuid);
  ++guests_started;
}

ReplicationPolicy ReplicationContext::policy(const std::string& guest) {
  if (const ReplicationPolicy* found = policies().active(guest)) return *found;
  throw Error(Errc::not_found, "guest '" + guest + "' is not replicated; 'dwcp replicate' lists those that are");
}

Task<void> ReplicationContext::update_policy(std::string guest, PolicyEdit edit) {
  return registry.restarts().store().update(
      [this, guest = std::move(guest), edit = std::move(edit)]() -> std::optional<acp::Set> {
        std::optional<ReplicationPolicy> before;
        if (policies().all().contains(guest)) before = policies().all().at(guest);
        std::optional<ReplicationPolicy> after = before;
        edit(after);
        if (after == before) return {};
        return after ? policies().store(*after) : policies().remove(guest);
      });
}

Task<void> ReplicationContext::become_primary(std::string guest) {
  return update_policy(std::move(guest), [this](std::optional<ReplicationPolicy>& stored) {
    if (!stored || !owns(stored->guest)) return;
    if (stored->replica == self) {
      stored->replica = stored->primary;
      stored->seeded = false;
    }
    stored->primary = self;
  });
}

Task<migration::GuestInfo> ReplicationContext::claim_replicable(VmId vm) {
  if (registry.is_byzantine())
    throw Error(ErrorKind::not_supported, "replication is not supported in a cluster with several trust domains");
  migration::GuestInfo info = co_await node.hypervisor().find(vm);
  const bool stopped = info.state == migration::GuestState::absent;
  if (const ReplicationPolicy* known = policies().active(info.uuid); known && stopped) info.memory = known->memory;
  // A definition alone does not make a guest this host's.
  if ((stopped && !owns(info.uuid)) || info.uuid.empty())
    throw Error(ErrorKind::precondition,
                "guest '" + vm.text + "' does not run on host '" + self.text + "'; start it first");
  if (is_migrating(vm) || is_promoting(info.uuid))
    throw Error(ErrorKind::busy, "guest '" + vm.text + "' is migrating or failing over; retry afterwards");
  co_await hypervisor().check_replicable(vm);
  acp::Order claim = acp::Claim{info.uuid, self, Epoch(0)};
  co_await registry.order(std::move(claim));
  co_await registry.refresh();
  co_return info;
}

bool ReplicationContext::owns(const std::string& guest) const {
  const acp::Guest* entry = registry.known().guest(guest);
  return entry && entry->owner == self;
}

bool ReplicationContext::is_migrating(const VmId& vm) const {
  const JobPtr job = node.jobs()->under_way(vm);
  return (job && job->state == JobState::running && !is_dormant(*job)) || std::ranges::contains(node.moving_in(), vm) ||
         std::ranges::any_of(node.agent().unsettled(),
                             [&](const migration::HandOver& over) { return over.vm == vm && over.decided; });
}

bool ReplicationContext::is_promoting(const std::string& guest) const {
  return replicas.contains(guest) && replicas.at(guest)->index().promotion;
}

HostedReplicaPtr ReplicationContext::replica_of(const std::string& guest) {
  const ReplicationPolicy wanted = policy(guest);
  if (wanted.replica != self)
    throw Error(ErrorKind::precondition,
                "the replica of guest '" + wanted.vm.text + "' is on host '" + wanted.replica.text + "'");
  if (restoring.contains(guest))
    throw Error(ErrorKind::busy, "host '" + self.text + "' is restoring the guest from a bucket");
  if (!replicas.contains(guest))
    replicas[guest] = std::make_shared<HostedReplica>(platform, hypervisor(), replication::ReplicaIndex{guest});
  apply_retention(*replicas.at(guest));
  return replicas.at(guest);
}

HostedReplicaPtr ReplicationContext::replica_to_start(const std::string& guest) {
  const ReplicationPolicy wanted = policy(guest);
  const auto found = replicas.find(guest);
  if (found == replicas.end()) return replica_of(guest);
  const replication::ReplicaIndex& index = found->second->index();
  if (index.kept && !owns(guest))
    throw Error(Errc::not_found, "the replica has no recovery point yet, because the guest has just left its host");
  const bool is_previous = index.current && !wanted.seeded && wanted.primary != self;
  if (!index.kept && !is_previous) return replica_of(guest);
  apply_retention(*found->second);
  return found->second;
}

void ReplicationContext::apply_retention(HostedReplica& hosted) const {
  if (const ReplicationPolicy* wanted = policies().active(hosted.index().uuid))
    hosted.replica.retain({wanted->settings.keep, wanted->settings.keep_space, has_current_policies});
}

VmId ReplicationContext::name_of(const replication::ReplicaIndex& index) const {
  const ReplicationPolicy* wanted = policies().active(index.uuid);
  return wanted && !index.promotion ? wanted->vm : index.vm;
}

Task<void> ReplicationContext::end_drill(HostedReplicaPtr hosted) const {
  hosted->drill_unwanted = true;
  while (hosted->replica.is_frozen()) co_await platform::sleep_for(platform, std::chrono::milliseconds(100));
}

Task<void> ReplicationContext::remove_replica(HostedReplicaPtr hosted) const {
  co_await end_drill(hosted);
  hosted->receiver.end_round();
  co_await hosted->replica.remove();
}

const Hook& ReplicationContext::hook(const std::string& name) const {
  if (node.config().hooks.contains(name)) return node.config().hooks.at(name);
  throw Error(Errc::not_found,
              "host '" + self.text + "' has no hook '" + name + "'; add it to 'hooks' in its configuration");
}

std::map<std::string, std::string> ReplicationContext::hook_variables(const std::string& event,
                                                                      const replication::ReplicaIndex& of) const {
  return {{"DWCP_EVENT", event},
          {"DWCP_VM", of.vm.text},
          {"DWCP_UUID", of.uuid},
          {"DWCP_HOST", self.text},
          {"DWCP_SITE", node.config().place.site}};
}

void ReplicationContext::report(const VmId& vm, std::string& problem, const std::string& reason) const {
  if (!reason.empty() && reason != problem)
    platform.record("replication.failed", {{"vm", vm.text}, {"reason", reason}});
  problem = reason;
}

}  // namespace dwcp::node
