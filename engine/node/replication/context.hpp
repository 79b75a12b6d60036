// What the parts of this directory share.
#pragma once

#include "engine/node/ha/protection_store.hpp"
#include "engine/node/host/local_host.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/replication/failover_jobs.hpp"
#include "engine/node/replication/requests.hpp"
#include "engine/replication/attempt.hpp"
#include "engine/replication/receiver.hpp"
#include "engine/replication/scrubber.hpp"

namespace dwcp::node {

// A replica on this host. Whoever awaits one of its calls holds the mutex and a shared pointer.
struct HostedReplica {
  HostedReplica(platform::Platform& platform, replication::Replicating& hypervisor, replication::ReplicaIndex index)
      : replica(platform, hypervisor, std::move(index)),
        receiver(platform, hypervisor, replica),
        scrubber(platform, replica),
        mutex(platform, platform.control()) {}

  const replication::ReplicaIndex& index() const { return replica.index(); }

  replication::Replica replica;
  replication::Receiver receiver;
  replication::Scrubber scrubber;
  platform::Mutex mutex;
  std::optional<replication::DrillResult> drill;  // in progress
  bool drill_unwanted = false;
  std::optional<std::pair<Epoch, TimePoint>> owner_dead_since;
  std::string problem, obstacle, scrub_problem;
  bool tending = false;
  TimePoint next_attempt, next_inspection, next_scrub;
};
using HostedReplicaPtr = std::shared_ptr<HostedReplica>;

class ReplicationContext {
 public:
  explicit ReplicationContext(LocalHost& host)
      : node(host), platform(host.platform()), registry(host.registry()), self(host.config().agent.node) {}

  // Throws Error(refused) if the hypervisor cannot replicate.
  replication::Replicating& hypervisor() const;
  const PolicyTable& policies() const { return registry.restarts().store().policies(); }
  // Throws Error(not_found) unless the guest is replicated.
  ReplicationPolicy policy(const std::string& guest);
  // Compare-and-set with retries. None: there is no policy.
  using PolicyEdit = std::function<void(std::optional<ReplicationPolicy>&)>;
  Task<void> update_policy(std::string guest, PolicyEdit edit);
  // Records that the guest runs here now. That reverses the replication if its replica was here.
  Task<void> become_primary(std::string guest);
  // Starts a guest that a failover or a recovery has defined here.
  Task<void> start_guest(VmId vm, std::string uuid);
  // Checks that a guest is here and can be replicated, and registers it as this host's.
  Task<migration::GuestInfo> claim_replicable(VmId vm);

  bool owns(const std::string& guest) const;
  bool is_migrating(const VmId& vm) const;
  bool is_promoting(const std::string& guest) const;
  // Throws Error(refused) unless the policy names this host.
  HostedReplicaPtr replica_of(const std::string& guest);
  // The same, or the points that this host has kept after its failover, or has while a new replica has none yet.
  HostedReplicaPtr replica_to_start(const std::string& guest);
  // Before any call that may apply a point.
  void apply_retention(HostedReplica& hosted) const;
  // A renamed guest has its new name in the policy first.
  VmId name_of(const replication::ReplicaIndex& index) const;
  // Cancels a drill, and waits until it has released the images. The caller holds the mutex.
  Task<void> end_drill(HostedReplicaPtr hosted) const;
  Task<void> remove_replica(HostedReplicaPtr hosted) const;

  // Throws Error(not_found).
  const Hook& hook(const std::string& name) const;
  std::map<std::string, std::string> hook_variables(const std::string& event,
                                                    const replication::ReplicaIndex& of) const;
  // Stores `reason` in `problem`, and records it if it is new.
  void report(const VmId& vm, std::string& problem, const std::string& reason) const;

  LocalHost& node;
  platform::Platform& platform;
  Registry& registry;
  const NodeId self;
  std::function<bool(const std::string& guest)> is_archived;  // to a bucket
  std::map<std::string, HostedReplicaPtr> replicas;
  std::set<std::string> restoring;                   // guests whose replica images a download from a bucket uses
  std::map<std::string, std::string> hook_failures;  // by guest, until its settings are stored again
  std::uint64_t guests_started = 0;
  FailoverJobs jobs{platform};
  // After a start, the agent knows the registry as of its last snapshot, where a retention may be shorter than it is
  // now. No recovery point expires until the registry has been read once.
  bool has_current_policies = false;
};

}  // namespace dwcp::node
