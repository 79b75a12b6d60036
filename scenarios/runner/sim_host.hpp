// One host of a simulated world: the machine, its modelled guests, and its agent's process over all its lives.
#pragma once

#include <memory>

#include "hypervisor/model/host.hpp"
#include "scenarios/runner/cluster_part.hpp"
#include "scenarios/runner/experiment.hpp"
#include "scenarios/runner/foreteller.hpp"
#include "sim/world.hpp"

namespace dwcp::scenarios {

class SimHost {
 public:
  // The agent listens on all links of the machine, once the world runs. All references outlive the host.
  SimHost(sim::World& world, sim::Machine& machine, const std::string& name, Experiment& experiment);
  SimHost(const SimHost&) = delete;
  SimHost& operator=(const SimHost&) = delete;

  const std::string& name() const { return name_; }
  sim::Machine& machine() { return machine_; }
  model::GuestHost& guests() { return *guests_; }
  sim::Program& program() { return *program_; }

  void place(model::Catalogue catalogue, model::HostOptions options);
  void know(CommonKnowledge common) { common_ = std::move(common); }
  // What guests do from now on is told to nobody. May be called before they are placed.
  void stop_watching() {
    if (guests_) guests_->observe({});
  }
  // After all links are there.
  void start(migration::AgentConfig config);
  // Before start(): the host takes part in what the cluster decides.
  void join(TakePart take_part) { take_part_ = std::move(take_part); }
  // The agent can take requests.
  bool ready() const { return agent_ != nullptr && ready_; }
  void heard(const platform::Record& record);  // of this host's process

  // Asks the agent. Precondition: ready().
  void migrate(std::size_t attempt, migration::Request request);
  // Unless the agent is not there.
  void try_path(const std::string& to, std::vector<platform::Endpoint> at);
  bool cancel(const VmId& vm) { return agent_ && agent_->cancel(vm); }
  // What the agent knows of the cluster's decisions; null: it has no part in them, or is not there.
  const acp::Registry* registry() const { return registry_ ? &registry_->known() : nullptr; }
  // Tells the cluster that another host is lost for good. Precondition: ready().
  void confirm_loss(const std::string& host);

  // Faults.
  void kill();
  void crash();
  void lose_power();
  // Guests that ran when the power failed are started anew.
  void revive();
  bool alive() const { return program_->alive(); }

 private:
  Task<void> live(platform::Platform& platform);
  Task<void> migrate_in(platform::Platform& platform, std::size_t attempt, migration::Request request);
  void ended();

  sim::World& world_;
  sim::Machine& machine_;
  std::string name_;
  Experiment& experiment_;
  migration::AgentConfig config_;
  TakePart take_part_;  // empty without a cluster
  std::unique_ptr<model::GuestHost> guests_;
  sim::Program* program_ = nullptr;
  migration::Agent* agent_ = nullptr;  // of the present life
  ClusterPart* registry_ = nullptr;    // likewise; null without a cluster
  Foreteller* foreteller_ = nullptr;   // likewise
  CommonKnowledge common_;
  bool ready_ = false;
  std::vector<VmId> ran_;  // when the power failed
};

}  // namespace dwcp::scenarios
