// A running plan whose moves take longer than forecast: who is late, who is sooner elsewhere, and what the rest of it
// is now. Pure.
#pragma once

#include <map>

#include "engine/node/plans/plan.hpp"

namespace dwcp::node {

bool is_over(const PlannedMove& move);

// A move that is not over although its interval is, in words; empty: none. `now`: since the plan's beginning.
std::string who_is_late(const Plan& plan, Duration now);
EarlierPlan as_earlier(const Plan& plan, std::string reason, Duration now);

// Whether a move that is under way is better called off: its path has become slow or silent, and another host would
// have all of the guest long before this one has the rest.
bool is_sooner_elsewhere(const ClusterState& cluster, const GuestRules& rules, const PlannedMove& move);

constexpr Duration host_outage_max = std::chrono::seconds(90);
// Whether the source or destination of a move stopped answering so recently that it may be expected back.
bool waits_for_host(const ClusterState& cluster, const PlannedMove& move, TimePoint now);

// Guests whose turn has come, by UUID, with where their move is in the plan. That may have failed, while another host
// is looked for.
using Going = std::map<std::string, std::size_t>;
// That is being carried out; 0: all are over.
unsigned wave_at_work(const Plan& plan, const Going& going);

// What is left of `plan`, made anew from where guests are: the moves of `going` as they are, then new ones. No guest is
// tried again, and none that has arrived moves on.
Plan plan_rest(const ClusterState& cluster, const PlanWish& wish, const GuestRules& rules, const Plan& plan,
               const Going& going);

// `plan` goes on with `rest`, whose times count from `earlier.until`. What has begun stays as it is by now.
void go_on_with(Plan& plan, Going& going, Plan rest, EarlierPlan earlier);

// Guests on the evacuated hosts that the plan does not cover.
struct LateArrivals {
  bool pending = false;  // one is still migrating there
  std::string guest;     // one that is there; empty: none
};
LateArrivals late_arrivals(const ClusterState& cluster, const Plan& plan);

}  // namespace dwcp::node
