// The agent of one host with what its clients see of it: migrations that they start, follow and cancel, and its status.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "engine/node/assembly/config.hpp"
#include "engine/node/assembly/door.hpp"
#include "engine/node/assembly/job_board.hpp"
#include "engine/node/assembly/neighbours.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class Forecaster;
class Registry;
class ReplicationService;
class RevocationList;
class StagedJobs;

struct GuestStatus {
  VmId vm;
  migration::GuestInfo info;
  std::string note;       // when it is not plainly this host's: who owns it by the journal, and what is waited for
  bool restarts = false;  // elsewhere, when this host is lost for good
  std::string tie = {};   // why it could not, at present; empty: it could
};

struct Status {
  static constexpr std::size_t guests_max = 1024;  // that are shown

  std::string node, cluster, version;
  Duration uptime{0};
  platform::StageTimes processor_times;  // since the agent's start, by what it was spent on
  bool ready = false;                    // has recovered, and takes migrations
  std::vector<GuestStatus> guests;
  std::size_t guests_left_off = 0;
  std::string guests_unknown;  // why they could not be asked for; empty: they could
  std::vector<JobPtr> jobs;
  std::vector<VmId> incoming;
  struct HandOver {
    migration::HandOver what;
    std::string peer;  // its name, or an endpoint; empty of an incoming one
    std::string text;  // what is waited for
  };
  std::vector<HandOver> unsettled;
  struct Path {
    std::string peer;
    std::optional<mode::Mode> mode;  // none: not known yet
    bool insisted = false;           // by the configuration
    std::uint64_t epoch = 0;         // rises with each change of the mode
    Duration rtt{0};
    BitRate rate{0};            // payload
    bool rate_is_least = true;  // the path may carry more
    double loss = 0;            // of the segments, of late
    std::string text;           // why
  };
  std::vector<Path> paths = {};              // to peers that guests went to
  std::vector<GuestStatus> guests_off = {};  // that are defined here
  migration::HostResources resources = {};
  std::string closed = {};  // why this host takes no guests; empty: it does
};

class Node {
 public:
  // References outlive the node, and so does it its tasks. Throws Error(bad_configuration).
  Node(platform::Platform& platform, migration::Hypervisor& hypervisor, NodeConfig config);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  // Serves until cancelled, or until the agent fails. In both cases what runs is first rolled back, unless it is
  // decided. Once in a node's life.
  Task<void> run();
  bool ready() const { return agent_.ready(); }

  // Before run(): who takes connections of others that speak HTTP.
  void on_http(amst::TakeHttp callback) { agent_.on_http(std::move(callback)); }

  // Starts a migration, which goes on whoever asked for it. Throws Error when it cannot even begin: not_found,
  // ownership_conflict, bad_value, out_of_budget.
  Task<JobPtr> start(Order order);
  // Asks the VM's migration to roll back. Throws Error: not_found when there is none, ownership_conflict when it is too
  // late.
  void cancel(const VmId& vm);
  // Changes a queued or running migration. Throws Error: not_found, refused, ownership_conflict.
  void tune(const VmId& vm, const migration::Tuning& tuning);
  StagedJobs& staged() { return *staged_; }
  bool is_ending() const { return ending_; }
  // A job has stopped using its slot, or no longer needs one.
  void free_slot() { changed_.notify_all(); }
  // The guest of `order`. Throws Error unless its state allows the migration.
  Task<migration::GuestInfo> movable_guest(const Order& order);
  // Runs the checks of both hosts.
  Task<migration::Precheck> precheck(Order order);
  // The same, with a request for the destination's index of the guest's shared disks.
  Task<migration::Precheck> precheck(Order order, lookup::IndexRequest index);
  // The whole host's, or one VM's: Error(not_found) when nothing is known of it.
  Task<Status> status();
  Task<Status> status(VmId vm);
  // The two halves of it: what is known here, at once; and the guests, for which the hypervisor is asked.
  Status without_guests() const;
  // Guests that are on their way here, or not yet handed over.
  std::vector<VmId> moving_in() const;
  Task<void> add_guests(Status& status);

  // Shared with whoever looks at it: when a process is killed, its coroutines are destroyed in no order.
  const std::shared_ptr<JobBoard>& jobs() const { return jobs_; }
  const NodeConfig& config() const { return config_; }
  platform::Platform& platform() { return platform_; }
  Door& door() { return *door_; }
  const Neighbours& neighbours() const { return *neighbours_; }
  // Throws Error(refused) where hosts settle their hand-overs between themselves.
  Registry& registry();
  // Throws Error(refused) without a registry or without certificates.
  RevocationList& revocations();
  // Throws Error(refused) without a registry.
  ReplicationService& replication();
  bool has_registry() const { return registry_ != nullptr; }
  Forecaster& forecaster() { return *forecaster_; }
  migration::Hypervisor& hypervisor() { return hypervisor_; }
  migration::Agent& agent() { return agent_; }
  // Of a migration that was ordered so: where to, and within what limits. The first throws Error(bad_value).
  std::vector<platform::Endpoint> destination_of(const std::string& to) const;
  migration::Policy policy_of(const Order& order) const;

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
  platform::Scope job_scope_, agent_scope_;  // last: they end first
};

}  // namespace dwcp::node
