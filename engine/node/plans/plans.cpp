#include "engine/node/plans/plans.hpp"

#include <algorithm>

#include "engine/node/plans/plan_cost.hpp"
#include "engine/node/plans/plan_holds.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/staging/staged_jobs.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {
namespace {

bool is_over(const Plan& plan) { return plan.state == PlanState::ended || plan.state == PlanState::cancelled; }

// Reachable hosts that report a running migration whose destination already has the guest.
std::set<std::string> sources_of_arrived_guests(const ClusterState& cluster) {
  std::set<std::string> sources;
  for (const ClusterMigration& migration : *cluster.migrations) {
    if (migration.state == JobState::ended) continue;
    const auto guest = std::ranges::find(*cluster.guests, migration.uuid, &ClusterGuest::uuid);
    const auto source = std::ranges::find(*cluster.hosts, migration.from, &ClusterHost::name);
    if (guest != cluster.guests->end() && guest->host == migration.to && source != cluster.hosts->end() &&
        source->presence == Presence::alive)
      sources.insert(migration.from);
  }
  return sources;
}

}  // namespace

Plans::Plans(Cluster& cluster)
    : cluster_(cluster),
      node_(cluster.node()),
      rules_(node_),
      jobs_(node_.jobs()),
      changed_(node_.platform(), node_.platform().control()),
      watch_(jobs_, [this](const Job& job) {
        if (job.state == JobState::ended || node_.staged().is_turned_away(job.id)) changed_.notify_all();
      }) {}

Plans::~Plans() = default;

Task<void> Plans::run() {
  const auto body = [this](platform::Scope& scope) -> Task<void> {
    if (node_.has_registry()) scope.spawn(watch_kept());
    scope.spawn(redirect_staged());
    for (;;) {
      for (; !begun_.empty(); begun_.pop_front()) scope.spawn(carry_out(begun_.front()));
      co_await changed_.wait();
    }
  };
  co_await platform::in_scope(node_.platform(), body);
}

// A guest that has just arrived is still migrating in the cached report of its source, and could not be planned.
Task<ClusterStatePtr> Plans::state_for_planning() {
  constexpr Duration wait_max = std::chrono::seconds(3), poll_interval = std::chrono::milliseconds(200);
  for (const TimePoint deadline = node_.platform().now() + wait_max;;) {
    const ClusterStatePtr state = co_await cluster_.whole();
    const std::set<std::string> sources = sources_of_arrived_guests(*state);
    if (sources.empty() || node_.platform().now() >= deadline) co_return state;
    co_await platform::sleep_for(node_.platform(), poll_interval);
    for (const std::string& host : sources)
      if (host != cluster_.name()) cluster_.has_moved(host);
  }
}

// `goes_on`: with what an agent that died had begun.
Task<std::shared_ptr<Plan>> Plans::plan_now(PlanWish wish, bool goes_on) {
  const GuestRules rules = co_await rules_.rules();
  const ClusterStatePtr state = co_await state_for_planning();
  // Large clusters take a second, in which guests on their way are not to wait.
  const auto plan = std::make_shared<Plan>();
  std::function<WorkList()> job = [plan, wish = std::move(wish), state, rules, goes_on] {
    if (!goes_on) check_names(*state, wish.options);
    *plan = plan_for(*state, wish, rules);
    if (goes_on) adopt_moving(*plan, *state);
    plan->cost = cost_of(*state, *plan);
    name_staged_arrivals(*plan, *state, rules);
    plan->staged = order_for({}, wish.options).stage;
    if (wish.options.minimize_cost && !plan->cost && !goes_on)
      throw Error(Errc::bad_value,
                  "no host has a price; set place.price_per_hour in the configuration of rented hosts");
    return WorkList();
  };
  co_await node_.platform().compute().run("plan", std::move(job));
  co_return plan;
}

Task<PlanPtr> Plans::make(PlanWish wish, std::string asked_by, Within within) {
  const std::shared_ptr<Plan> plan = co_await plan_now(wish, false);
  plan->asked_by = std::move(asked_by);
  plan->asked_at = to_text(cluster_.time_of_day());
  if (within) plan->by = to_text(cluster_.time_of_day() + std::chrono::ceil<std::chrono::milliseconds>(*within));
  take_schedule(*plan, wish);
  co_await foretell(plan, wish.options);
  const PlanPtr added = add(std::move(*plan));
  wishes_[added->id] = std::move(wish);
  start_countdown(*added);
  co_return added;
}

Task<PlanPtr> Plans::evacuate(std::string asked_by, Within within) {
  return make({PlanWish::What::host, cluster_.name()}, std::move(asked_by), within);
}

Task<PlanPtr> Plans::evacuate_rack(std::string rack, std::string asked_by, Within within) {
  return make({PlanWish::What::rack, std::move(rack)}, std::move(asked_by), within);
}

Task<PlanPtr> Plans::evacuate_site(std::string site, std::string asked_by, Within within) {
  return make({PlanWish::What::site, std::move(site)}, std::move(asked_by), within);
}

Task<PlanPtr> Plans::rebalance(std::string asked_by, Within within) {
  return make({PlanWish::What::cluster}, std::move(asked_by), within);
}

Task<PlanPtr> Plans::place(std::string guest, std::string asked_by, Within within) {
  return make({PlanWish::What::guest, std::move(guest)}, std::move(asked_by), within);
}

PlanPtr Plans::add(Plan plan) {
  plan.host = cluster_.name();
  plan.id = plan.host + "." + cluster_.life() + ".p" + std::to_string(++last_);
  const PlanPtr added = std::make_shared<const Plan>(std::move(plan));
  plans_.emplace(last_, added);
  if (plans_.size() > kept_max) {
    const auto oldest =
        std::ranges::find_if(plans_, [this](const auto& entry) { return !busy_.contains(entry.second->id); });
    if (oldest != plans_.end()) {
      wishes_.erase(oldest->second->id);
      countdowns_.erase(oldest->second->id);
      plans_.erase(oldest);
    }
  }
  show();
  return added;
}

PlanPtr Plans::find(const std::string& id) const {
  const auto found = std::ranges::find_if(plans_, [&](const auto& entry) { return entry.second->id == id; });
  if (found == plans_.end())
    throw Error(Errc::not_found, "there is no plan '" + id + "': the ID is unknown or has expired");
  return found->second;
}

PlanPtr Plans::change(const std::string& id, const std::function<void(Plan&)>& how) {
  const auto found = std::ranges::find_if(plans_, [&](const auto& entry) { return entry.second->id == id; });
  Plan changed = *found->second;  // one that runs is not forgotten
  how(changed);
  found->second = std::make_shared<const Plan>(std::move(changed));
  show();
  return found->second;
}

void Plans::show() const {
  std::vector<Plan> list;
  for (auto entry = plans_.rbegin(); entry != plans_.rend(); ++entry) list.push_back(*entry->second);
  cluster_.show(share(std::move(list)));
}

Task<PlanPtr> Plans::begin(std::string id) {
  const PlanPtr plan = find(id);
  if (plan->state != PlanState::planned)
    throw Error(ErrorKind::wrong_state,
                "plan '" + id + "' cannot be started: it is " + std::string(name_of(plan->state)));
  busy_.insert(id);
  change(id, [this](Plan& its) {
    its.state = PlanState::running;
    its.began_at = to_text(cluster_.time_of_day());
  });
  std::exception_ptr failure;
  try {
    if (can_keep(*plan)) co_await keep(plan);
    const std::vector<std::string> silent = co_await close_hosts(cluster_, plan);
    change(id, [&silent](Plan& its) { leave_out(its, silent); });
  } catch (...) {
    failure = std::current_exception();
  }
  if (failure) {
    change(id, [](Plan& its) {
      its.state = PlanState::planned;
      its.began_at.clear();  // what the registry may have of it is taken back by watch_kept()
    });
    busy_.erase(id);
    changed_.notify_all();
    std::rethrow_exception(failure);
  }
  begun_.push_back(id);
  changed_.notify_all();
  co_return find(id);
}

PlanPtr Plans::cancel(const std::string& id) {
  const PlanPtr plan = find(id);
  if (is_over(*plan))
    throw Error(ErrorKind::wrong_state,
                "plan '" + id + "' is no longer active: it is " + std::string(name_of(plan->state)));
  const PlanPtr cancelled = change(id, [](Plan& its) {
    its.state = PlanState::cancelled;
    for (PlannedMove& move : its.moves)
      if (move.state == MoveState::planned) move.state = MoveState::cancelled;
  });
  changed_.notify_all();  // those under way are called off by whoever waits for them
  return cancelled;
}

}  // namespace dwcp::node
