// What the registry keeps of plans that are carried out, so that another agent goes on when theirs dies: what was
// wanted, and whose agent is at it. Who goes on plans anew, from where guests are then. It lies in settings
// "plans/NUMBER"; one that is over leaves its place empty. Pure.
//
//   value  layout u8, what u8, then texts: name, id, host, by, asked_by, asked_at
//   Layout 2, for plans with options, adds the lists hosts, to and first (u32 count, texts), at_once u32,
//   at_once_per_host u32 and the text migration. An agent that knows only layout 1 does not resume such a plan.
//   Layout 3 has the same fields and marks a consolidation, which older agents must not resume as a rebalancing.
//   Layout 5, for staged plans, adds to layout 2: consolidate u8, minimize_cost u8 and the text switchover_at.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/acp/core/registry.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

struct KeptPlan {
  std::string id;    // of the plan that was begun first
  std::string host;  // whose agent carries it out
  PlanWish wish;
  std::string by = {}, asked_by = {}, asked_at = {};  // as Plan has them
  bool staged = false;
  std::string switchover_at = {};
  friend bool operator==(const KeptPlan&, const KeptPlan&) = default;
};

// "rack r1", "host-a", "the cluster"
std::string subject_of(const PlanWish& wish);

// Errors: bad_value, when it is larger than what the registry keeps in a setting.
Result<ByteVector> write(const KeptPlan& plan);
Result<KeptPlan> parse_plan(ByteSpan bytes);

class PlanBook {
 public:
  static constexpr unsigned plans_max = 64;

  // What is known now. Costs nothing when nothing was decided since the last time.
  void read(const acp::Registry& known);
  const std::vector<KeptPlan>& plans() const { return plans_; }
  const KeptPlan* find(const std::string& id) const;

  // What makes the record the plan's; refused when another one was written meanwhile. Errors: as write(), and
  // out_of_budget.
  Result<acp::Set> keep(const KeptPlan& plan) const;
  // What removes it; none: there is none.
  std::optional<acp::Set> drop(const std::string& id) const;

 private:
  struct Place {
    std::string key;
    Version version;
  };
  std::vector<KeptPlan> plans_;
  std::vector<Place> places_;  // of those
  std::vector<Place> free_;    // the first is the next one's
  std::optional<acp::Revision> read_;
};

}  // namespace dwcp::node
