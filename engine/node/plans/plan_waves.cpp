// How a plan is carried out: wave by wave, in a wave as many guests at once as hosts give and take, and for as long as
// they take no longer than forecast. Then no other begins before the rest is planned again.
#include <algorithm>

#include "engine/node/plans/plan_options.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {
namespace {

constexpr Duration look_at_plan_every = std::chrono::seconds(1), look_elsewhere_every = std::chrono::seconds(5);

}  // namespace

Task<void> Plans::carry_out(std::string id) {
  const auto run = std::make_shared<Run>(Run{.id = id, .began = node_.platform().now()});
  std::function<Task<void>(platform::Scope&)> body = [this, run](platform::Scope& scope) { return lead(run, scope); };
  co_await platform::in_scope(node_.platform(), std::move(body));
  ask_anew(*find(id));
  change(id, [&](Plan& its) {
    if (its.state == PlanState::running) its.state = PlanState::ended;
    its.took = node_.platform().now() - run->began;
    for (const PlannedMove& move : its.moves)
      if (move.state != MoveState::completed) std::erase(its.idle_hosts, move.from);
  });
  if (tracing_) tracing_->ended(*find(id));
  busy_.erase(id);
  changed_.notify_all();
}

Task<void> Plans::lead(RunPtr run, platform::Scope& scope) {
  // The first moves then use current data.
  co_await cluster_.refresh();
  if (find(run->id)->staged) {
    const ClusterStatePtr state = co_await cluster_.whole();
    run->ranks = switchover_ranks(*state, *find(run->id), wishes_.at(run->id).options);
  }
  for (unsigned before = 0;;) {
    if (std::string reason = co_await why_again(run); !reason.empty()) co_await plan_again(run, std::move(reason));
    if (countdowns_.contains(run->id)) co_await follow_clock(run->id);
    const PlanPtr plan = find(run->id);
    const unsigned wave = wave_at_work(*plan, run->going);
    if (plan->state != PlanState::running) co_return;
    if (wave == 0) {
      const bool more = co_await include_late_arrivals(run);
      if (!more) co_return;
      continue;
    }
    if (wave != std::exchange(before, wave)) ask_anew(*plan);  // it counts on the room that the last has left behind
    begin_moves(run, wave, scope);
    co_await changed_.wait_until(node_.platform().now() + look_at_plan_every);
  }
}

// Empty: it goes on as it is. Else those are being called off that are sooner elsewhere.
Task<std::string> Plans::why_again(RunPtr run) {
  PlanPtr plan = find(run->id);
  // One guest's way has its own time limit, and nothing waits for it.
  if (plan->kind == PlanKind::place || plan->staged || plan->earlier.size() >= planned_again_max) co_return "";
  const PlanWish& wish = wishes_.at(run->id);
  if (wish.what == PlanWish::What::moves) co_return "";
  const TimePoint now = node_.platform().now();
  std::string reason = who_is_late(*plan, now - run->began);
  // What had made it late may show only later in what is measured.
  if (reason.empty() && (plan->earlier.empty() || now - run->looked < look_elsewhere_every)) co_return "";
  run->looked = now;
  const GuestRules rules = co_await rules_.rules();
  const ClusterStatePtr state = co_await cluster_.whole();
  plan = find(run->id);
  if (plan->state != PlanState::running) co_return "";
  for (const auto& [guest, index] : run->going) {
    const PlannedMove& move = plan->moves[index];
    if (!is_sooner_elsewhere(with_destinations(*state, fallback_hosts(*plan, wish.options)), rules, move)) continue;
    run->turned.insert(guest);
    if (reason.empty()) reason = move.guest + " would arrive sooner elsewhere than at " + move.to;
  }
  if (!run->turned.empty()) changed_.notify_all();
  co_return reason;
}

void Plans::begin_moves(const RunPtr& run, unsigned wave, platform::Scope& scope) {
  const auto go = [](Plans& self, RunPtr its, std::string guest) -> Task<void> {
    co_await self.move(its, guest);
    its->going.erase(guest);
    its->turned.erase(guest);
    self.changed_.notify_all();
  };
  const PlanPtr plan = find(run->id);
  std::set<std::size_t> going, waiting;
  for (const auto& [guest, index] : run->going)
    if (needs_turn(plan->moves[index])) going.insert(index);
  std::set<std::string_view> seen;  // a guest's later moves wait for its first
  for (std::size_t i = 0; i < plan->moves.size(); ++i) {
    const PlannedMove& move = plan->moves[i];
    if (move.wave != wave || is_over(move) || run->going.contains(move.uuid) || !seen.insert(move.uuid).second)
      continue;
    waiting.insert(i);
  }
  const auto start = [&](std::size_t index) {
    run->going[plan->moves[index].uuid] = index;
    scope.spawn(go(*this, run, plan->moves[index].uuid));
  };
  // Those that a failed agent had staged use no turn.
  for (auto next = waiting.begin(); plan->staged && next != waiting.end();) {
    if (plan->moves[*next].state == MoveState::running) {
      start(*next);
      next = waiting.erase(next);
    } else {
      ++next;
    }
  }
  std::ranges::for_each(take_turns(*plan, waiting, going, turns(wishes_.at(run->id).options)), start);
}

void Plans::ask_anew(const Plan& plan) {
  for (const PlannedMove& move : plan.moves)
    for (const std::string& host : {move.from, move.to})
      if (!move.migration.empty() && host != cluster_.name()) cluster_.has_moved(host);
}

Task<std::shared_ptr<Plans::Replanned>> Plans::replan(RunPtr run) {
  const GuestRules rules = co_await rules_.rules();
  ask_anew(*find(run->id));
  const auto result = std::make_shared<Replanned>();
  result->state = co_await state_for_planning();
  std::function<WorkList()> job = [result, rules, wish = wishes_.at(run->id), plan = find(run->id),
                                   going = run->going] {
    try {
      result->rest = plan_rest(*result->state, wish, rules, *plan, going);
    } catch (const Error& error) {  // no host says any more that it stands in that rack
      result->failure = Failure(error.code(), error.detail());
    }
    return WorkList();
  };
  co_await node_.platform().compute().run("plan", std::move(job));
  co_return result;
}

Task<void> Plans::plan_again(RunPtr run, std::string reason) {
  EarlierPlan earlier = as_earlier(*find(run->id), std::move(reason), node_.platform().now() - run->began);
  while (!run->turned.empty()) co_await changed_.wait();  // then they are among those that have not begun
  const std::shared_ptr<Replanned> result = co_await replan(run);
  const auto rest = std::make_shared<Plan>(std::move(result->rest));
  const Failure& failure = result->failure;
  // A new plan would leave guests behind that the old one can still move when the host is back.
  std::set<std::string> replanned;
  for (const PlannedMove& move : rest->moves) replanned.insert(move.uuid);
  const auto waits = [&](const PlannedMove& move) {
    return move.state == MoveState::planned && !replanned.contains(move.uuid) &&
           waits_for_host(*result->state, move, node_.platform().now());
  };
  if (!failure.code && std::ranges::any_of(find(run->id)->moves, waits)) co_return;
  rest->earlier.push_back(earlier);
  if (!failure.code) co_await foretell(rest, wishes_.at(run->id).options);
  if (find(run->id)->state != PlanState::running) co_return;
  earlier.until = node_.platform().now() - run->began;
  node_.platform().record("plans.planned_again", {{"plan", run->id}, {"reason", earlier.reason}});
  change(run->id, [&](Plan& its) {
    if (!failure.code) return go_on_with(its, run->going, std::move(*rest), std::move(earlier));
    its.earlier.push_back(earlier);
    for (PlannedMove& move : its.moves)
      if (!is_over(move)) move.over.reset();
    its.over.reset();
    its.keeps.reset();
    its.forecast = "the plan continues unchanged, and its duration is not known: " + failure.detail;
  });
}

}  // namespace dwcp::node
