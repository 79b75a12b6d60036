// Finds another host for a staged guest whose destination is drained. A plan redirects its own guests, within its
// options; for any other guest its source's agent does.
#include <algorithm>

#include "engine/node/plans/plan_options.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/staging/staged_jobs.hpp"

namespace dwcp::node {
namespace {

constexpr Duration redirect_retry = std::chrono::seconds(4);  // less than Restaging::closed_max
constexpr Duration overdue_max = std::chrono::seconds(20);    // a plan waits this long for an interrupted switchover

const HostFigures* current_figures(const ClusterState& state, const std::string& host) {
  const auto found = std::ranges::find(*state.hosts, host, &ClusterHost::name);
  const bool is_known = found != state.hosts->end() && found->presence == Presence::alive && found->figures;
  return is_known ? &*found->figures : nullptr;
}

// An operator's hold keeps guests away for a while, and moves none.
bool is_being_drained(const ClusterState& state, const std::string& host) {
  const HostFigures* figures = current_figures(state, host);
  return figures != nullptr &&
         std::ranges::any_of(figures->holds, [](const Hold& hold) { return hold.owner != Hold::by_operator; });
}

bool is_part_of_a_plan(const ClusterState& state, const std::string& uuid) {
  return std::ranges::any_of(*state.plans, [&](const Plan& plan) {
    return plan.state == PlanState::running && plan.staged &&
           std::ranges::any_of(plan.moves,
                               [&](const PlannedMove& move) { return move.uuid == uuid && !is_over(move); });
  });
}

}  // namespace

Task<bool> Plans::has_better_destination(RunPtr run, std::string guest, TimePoint since) {
  if (wishes_.at(run->id).what == PlanWish::What::moves) co_return false;
  const ClusterStatePtr state = co_await cluster_.whole();
  const std::string to = move_of(*run, guest).to;
  const HostFigures* figures = current_figures(*state, to);
  const std::optional<TimePoint> deadline = switchover_deadline(*run, guest);
  const bool is_overdue = deadline && node_.platform().now() - std::max(*deadline, since) >= overdue_max;
  if (!is_overdue && (figures == nullptr || figures->takes_guests)) co_return false;
  const GuestRules rules = co_await rules_.rules();
  const ClusterState allowed = with_destinations(*state, fallback_hosts(*find(run->id), wishes_.at(run->id).options));
  co_return !other_destination(allowed, rules, guest, {to}).to.empty();
}

Task<void> Plans::redirect_staged() {
  std::map<JobId, TimePoint> tried;
  for (;;) {
    const TimePoint now = node_.platform().now();
    std::erase_if(tried, [now](const auto& entry) { return now - entry.second >= redirect_retry; });
    const std::vector<JobPtr> jobs = jobs_->all();
    const auto next = std::ranges::find_if(
        jobs, [&](const JobPtr& job) { return node_.staged().is_turned_away(job->id) && !tried.contains(job->id); });
    if (next == jobs.end()) {
      co_await changed_.wait();  // a job that is turned away reports every second
      continue;
    }
    const JobPtr& job = *next;
    try {
      co_await redirect(job);
    } catch (const Error& error) {
      node_.platform().record("staging.not_redirected", {{"vm", job->order.vm.text}, {"reason", error.what()}});
    }
    // A redirect that ends during an attempt has no effect, and is repeated at the next refusal.
    if (node_.staged().is_turned_away(job->id)) tried[job->id] = node_.platform().now();
  }
}

Task<void> Plans::redirect(JobPtr job) {
  Order order = job->order;
  // A rollout stages guests within its own constraints, and drops those that it no longer needs.
  if (order.asked_by.starts_with("rollout ") || node_.neighbours().paths(order.to).empty()) co_return;
  const std::string uuid = order.uuid.empty() ? order.vm.text : order.uuid;
  cluster_.has_moved(order.to);
  const ClusterStatePtr state = co_await cluster_.whole();
  if (!is_being_drained(*state, order.to) || is_part_of_a_plan(*state, uuid)) co_return;
  const GuestRules rules = co_await rules_.rules();
  for (std::vector<std::string> excluded{order.to}; excluded.size() <= hosts_tried_max; excluded.push_back(order.to)) {
    order.to = other_destination(*state, rules, uuid, excluded).to;
    if (order.to.empty()) co_return;
    const migration::Precheck check = co_await node_.precheck(order);
    if (!check.refusal.empty()) continue;
    co_await node_.staged().redirect(job, order.to);
    cluster_.has_moved(order.to);
    co_return;
  }
}

}  // namespace dwcp::node
