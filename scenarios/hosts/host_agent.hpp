// One run of a host's agent, from its start until it is killed.
#pragma once

#include "agent/agent.hpp"
#include "scenarios/hosts/messages.hpp"
#include "scenarios/hosts/provisioning.hpp"
#include "scenarios/runner/foreteller.hpp"
#include "scenarios/runner/guests.hpp"

namespace dwcp::scenarios {

class HostAgent {
 public:
  // All references outlive the agent.
  struct Context {
    std::string host;
    Provisioning& provisioning;
    model::GuestHost& guests;
    const GuestIds& ids;
    const CommonKnowledge& knowledge;
    std::function<void(MigrationUpdate)> on_migration;
  };
  HostAgent(platform::Platform& platform, Context context);

  // Joins first if there is a ticket. Returns after terminate(), and throws if the agent fails.
  Task<void> run(std::optional<JoinTicket> ticket);
  // As SIGTERM. Call it on the platform's control executor.
  void terminate() { scope_.cancel(); }

  // Null until the agent has started.
  node::Node* node() { return agent_ ? &agent_->node() : nullptr; }
  // Precondition: the agent has recorded "agent.ready".
  Task<Reply> execute(Call call);

 private:
  Task<void> serve(std::optional<JoinTicket> ticket);
  Task<agent::Settings> prepare(std::optional<JoinTicket> ticket);
  Task<void> wait_for_cluster();
  void observe(const node::Job& job);

  platform::Platform& platform_;
  Context context_;
  TimePoint started_;
  std::unique_ptr<migration::Hypervisor> hypervisor_;
  std::unique_ptr<platform::Platform> nat_;  // of an edge host
  std::optional<agent::Agent> agent_;
  std::optional<Foreteller> forecaster_;
  std::map<node::JobId, node::JobState> open_jobs_;
  platform::Scope scope_;
};

}  // namespace dwcp::scenarios
