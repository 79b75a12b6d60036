// The agent of one host with what its clients see of it: migrations that they start, follow and cancel, and its status.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "engine/node/host/door.hpp"
#include "engine/node/host/local_host.hpp"
#include "engine/node/host/pending_requests.hpp"
#include "engine/node/host/stall_guard.hpp"
#include "engine/node/state/config.hpp"
#include "engine/node/state/status.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class Forecaster;
class RevocationList;
class StagedJobs;

class Node : public MigrationHost {
 public:
  // References outlive the node, and so does it its tasks. Throws Error(bad_configuration).
  Node(platform::Platform& platform, migration::Hypervisor& hypervisor, NodeConfig config);
  ~Node() override;
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Serves until cancelled, or until the agent fails. In both cases what runs is first rolled back, unless it is
  // decided. Once in a node's life.
  Task<void> run();
  bool ready() const override { return agent_.ready(); }

  // Before run(): who takes connections of others that speak HTTP.
  void on_http(amst::TakeHttp callback) { agent_.on_http(std::move(callback)); }

  // Starts a migration, which goes on whoever asked for it. Throws Error when it cannot even begin: not_found,
  // ownership_conflict, bad_value, out_of_budget; timed_out or cancelled if its requester has given up meanwhile.
  Task<JobPtr> start(Order order) override;
  // Asks the VM's migration to roll back. Throws Error: not_found when there is none, ownership_conflict when it is too
  // late.
  void cancel(const VmId& vm);
  // Changes a queued or running migration. Throws Error: not_found, refused, ownership_conflict.
  void tune(const VmId& vm, const migration::Tuning& tuning);
  StagedJobs& staged() { return *staged_; }
  bool is_ending() const override { return ending_; }
  // A job has stopped using its slot, or no longer needs one.
  void free_slot() override { changed_.notify_all(); }
  // The guest of `order`. Throws Error unless its state allows the migration.
  Task<migration::GuestInfo> movable_guest(const Order& order) override;
  // Runs the checks of both hosts.
  Task<migration::Precheck> precheck(Order order) override;
  // The same, with a request for the destination's index of the guest's shared disks.
  Task<migration::Precheck> precheck(Order order, lookup::IndexRequest index) override;
  // The whole host's, or one VM's: Error(not_found) when nothing is known of it.
  Task<Status> status();
  Task<Status> status(VmId vm);
  // The two halves of it: what is known here, at once; and the guests, for which the hypervisor is asked.
  Status without_guests() const;
  // Guests that are on their way here, or not yet handed over.
  std::vector<VmId> moving_in() const override;
  Task<void> add_guests(Status& status);

  // Shared with whoever looks at it: when a process is killed, its coroutines are destroyed in no order.
  const std::shared_ptr<JobBoard>& jobs() const override { return jobs_; }
  const NodeConfig& config() const override { return config_; }
  platform::Platform& platform() override { return platform_; }
  Door& door() { return *door_; }
  // Those of the door, and one that waited in the registry.
  std::vector<Hold> holds() const;
  const Neighbours& neighbours() const override { return *neighbours_; }
  // Throws Error(refused) where hosts settle their hand-overs between themselves.
  Registry& registry() override;
  // Throws Error(refused) without a registry or without certificates.
  RevocationList& revocations();
  // Throws Error(refused) without a registry.
  ReplicationService& replication() override;
  bool has_registry() const override { return registry_ != nullptr; }
  Forecaster& forecaster() { return *forecaster_; }
  migration::Hypervisor& hypervisor() override { return hypervisor_; }
  migration::Agent& agent() override { return agent_; }
  // Of a migration that was ordered so: where to, and within what limits. The first throws Error(bad_value).
  std::vector<platform::Endpoint> destination_of(const std::string& to) const override;
  migration::Policy policy_of(const Order& order) const override;

 private:
  bool is_neighbour(const std::string& name) const;
  void foretell(const Job& job, TimePoint now);
  Task<void> run_job(JobId id);
  Task<void> move(JobId id);
  Task<migration::Report> attempt(JobPtr job);
  void on_progress(migration::Progress progress);
  Task<migration::Request> request_for(const Order& order);
  Task<void> run_registry();
  bool is_decided(const VmId& vm) const;
  std::string name_of(const std::vector<platform::Endpoint>& peer) const;
  std::string note_on(const VmId& vm) const;
  GuestStatus status_of(const VmId& vm, migration::GuestInfo info) const;
  Task<void> read_guests(std::shared_ptr<Status> result, StallGuard::Progress progress);
  std::vector<Status::Path> paths() const;

  platform::Platform& platform_;
  migration::Hypervisor& hypervisor_;
  const std::shared_ptr<Door> door_;  // the agent's configuration refers to these three, as well
  const std::shared_ptr<Neighbours> neighbours_;
  const std::unique_ptr<Registry> registry_;  // null: none
  const NodeConfig config_;
  std::unique_ptr<RevocationList> revocations_;
  const std::shared_ptr<JobBoard> jobs_ = std::make_shared<JobBoard>();
  const std::unique_ptr<Forecaster> forecaster_;
  migration::Agent agent_;
  std::unique_ptr<ReplicationService> replication_;  // null without a registry
  const std::unique_ptr<StagedJobs> staged_;
  platform::Event changed_;  // a place became free, a waiting job is unwanted, the agent failed
  std::exception_ptr agent_failure_;
  bool ending_ = false;
  PendingRequests pending_;
  platform::Scope job_scope_, agent_scope_;  // last: they end first
  StallGuard guest_reads_{platform_, agent_scope_, std::chrono::seconds(10)};
};

}  // namespace dwcp::node
