// One host of a simulated world: the machine, its modelled guests, and its agent's process over all its lives.
#pragma once

#include <memory>

#include "scenarios/hosts/host_agent.hpp"
#include "scenarios/operator/stage.hpp"
#include "sim/world.hpp"

namespace dwcp::scenarios {

class SimHost {
 public:
  // All references outlive the host.
  SimHost(sim::World& world, sim::Machine& machine, const std::string& name, Experiment& experiment,
          MigrationTracker& tracker);
  SimHost(const SimHost&) = delete;
  SimHost& operator=(const SimHost&) = delete;

  const std::string& name() const { return name_; }
  sim::Machine& machine() { return machine_; }
  model::GuestHost& guests() { return *guests_; }
  sim::Program& program() { return *program_; }

  void place(model::Catalogue catalogue, model::HostOptions options);
  // What guests do from now on is told to nobody. May be called before they are placed.
  void stop_watching() {
    if (guests_) guests_->observe({});
  }
  // After all links are there. The references outlive the agent.
  void install(Provisioning& provisioning, const GuestIds& ids, const CommonKnowledge& knowledge);
  // As `systemctl enable --now` and `disable --now`.
  void enable(std::optional<JoinTicket> ticket = {});
  void disable();
  bool enabled() const { return enabled_; }
  // The agent can take requests.
  bool ready() const { return ready_; }
  Duration cpu_time() const;                   // of the running agent
  void heard(const platform::Record& record);  // of this host's process
  // As HostControl::call().
  void call(Call call, OnReply then);
  // For checkers; null unless ready().
  node::Node* node() const { return ready_ ? agent_->node() : nullptr; }

  // Faults.
  void terminate();
  void kill();
  void crash();
  // As the host's shutdown does it. Unprotected guests start again with the machine.
  void stop_guests();
  void lose_power();
  // Guests that ran when the power failed are started anew.
  void revive();
  bool alive() const { return program_->alive(); }

 private:
  Task<void> live(platform::Platform& platform, HostAgent::Context context);
  void answer(std::uint64_t number, Reply reply);
  void ended();

  sim::World& world_;
  sim::Machine& machine_;
  std::string name_;
  Experiment& experiment_;
  MigrationTracker& tracker_;
  std::unique_ptr<model::GuestHost> guests_;
  sim::Program* program_ = nullptr;
  std::unique_ptr<HostAgent> agent_;  // destroyed after its coroutines
  std::optional<JoinTicket> ticket_;
  std::map<std::uint64_t, OnReply> calls_;
  std::uint64_t last_call_ = 0;
  bool enabled_ = false, ready_ = false;
  std::vector<VmId> ran_;  // when the power failed
};

}  // namespace dwcp::scenarios
