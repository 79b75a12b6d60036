// The loop around reconcile(): it observes, collects evidence where that is needed, and schedules the actions.
// What it remembers only paces them.
#pragma once

#include "engine/node/ha/actuator.hpp"

namespace dwcp::node {

class Reconciler {
 public:
  Reconciler(FailoverContext& context, Lease& lease)
      : ha_(context), actuator_(context, lease), wake_(context.platform, context.platform.control()) {}

  // Until it is cancelled. Actions run in `scope`.
  Task<void> run(platform::Scope& scope);
  void wake() { wake_.notify_all(); }

  // Why the guest is not started, or could not fail over; empty if nothing is known.
  std::string problem(const std::string& guest) const;
  // The silent hosts for which a start is waiting.
  std::set<NodeId> blocking_hosts() const;

 private:
  using Steps = std::map<std::string, ReconcileStep>;
  using Situation = std::tuple<NodeId, Epoch, migration::GuestState, migration::StopCause, bool, bool>;
  // Starts afresh whenever the guest's situation changes.
  struct Pacing {
    Situation situation;
    TimePoint since, not_before = {};
    unsigned failures = 0;
    std::string problem = {};
    std::vector<NodeId> waits_for = {};
  };

  void restart_timers();
  Task<void> pass(platform::Scope& scope);
  Task<void> pass_with_evidence(platform::Scope& scope);
  Task<Steps> observe();
  GuestFacts facts_about(const acp::Guest& entry, const LocalSurvey& survey);
  Evidence evidence_about(const acp::Guest& entry, const Census& census);
  Task<void> store_protected_list();
  void dispatch(ReconcileStep step, platform::Scope& scope);
  Task<void> execute(ReconcileStep step);
  void set_problem(const ReconcileStep& step, std::string problem);

  FailoverContext& ha_;
  Actuator actuator_;
  platform::Event wake_;
  std::map<std::string, Pacing> pacing_;
  std::set<std::string> busy_;
  std::size_t starting_ = 0;
};

}  // namespace dwcp::node
