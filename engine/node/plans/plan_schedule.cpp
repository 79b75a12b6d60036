// The switchover of a staged plan. Its sources are told delays, and are told again when this host's clock is set.
//
// Plan::switchover_at is a time of day, unless the wish's options have `switchover_in`: then the plan counts down, and
// the time is for display and for the agent that resumes it.
#include <algorithm>

#include "engine/node/messages/control_request.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/node/staging/time_of_day.hpp"

namespace dwcp::node {
namespace {

constexpr Duration clock_step_least = std::chrono::milliseconds(1500);  // less is a calendar's resolution

CalendarTime calendar_after(CalendarTime now, Duration delay) {
  return now + std::chrono::floor<std::chrono::milliseconds>(delay);
}

Duration bounded_distance(CalendarTime to, CalendarTime from) {
  return std::clamp<std::chrono::milliseconds>(to - from, -2 * staging_horizon, 2 * staging_horizon);
}

// Older agents, which may resume the plan, do not know `switchover_at`.
void set_delay(PlanOptions& options, std::optional<Duration> delay) {
  Order order = order_for({}, options);
  order.vm = VmId("*");
  order.switchover_at.clear();
  order.switchover_in = delay;
  options.migration = order_text(order);
}

}  // namespace

void Plans::take_schedule(Plan& plan, PlanWish& wish) const {
  const Order order = order_for({}, wish.options);
  if (order.switchover_in) plan.switchover_at = to_text(calendar_after(cluster_.time_of_day(), *order.switchover_in));
  const std::optional<CalendarTime> at = parse_timestamp(order.switchover_at);
  if (!at) return;
  delay_until(*at, cluster_.time_of_day());  // throws
  plan.switchover_at = to_text(*at);
  set_delay(wish.options, std::nullopt);
}

void Plans::start_countdown(const Plan& plan) {
  countdowns_.erase(plan.id);
  const std::optional<CalendarTime> at = calendar_time(plan.switchover_at);
  if (at && order_for({}, wishes_.at(plan.id).options).switchover_in)
    countdowns_[plan.id] = node_.platform().now() + bounded_distance(*at, cluster_.time_of_day());
}

Task<PlanPtr> Plans::switch_over(std::string id, Duration delay) {
  return schedule(std::move(id), calendar_after(cluster_.time_of_day(), delay), delay);
}

Task<PlanPtr> Plans::switch_over(std::string id, CalendarTime at) { return schedule(std::move(id), at, std::nullopt); }

Task<PlanPtr> Plans::schedule(std::string id, CalendarTime at, std::optional<Duration> delay) {
  const PlanPtr plan = find(id);
  if (!plan->staged)
    throw Error(ErrorKind::precondition, "plan '" + id + "' is not staged, and switches over by itself");
  if (plan->state != PlanState::running)
    throw Error(ErrorKind::wrong_state, "plan '" + id + "' is not running: it is " + std::string(name_of(plan->state)));
  if (!delay) delay_until(at, cluster_.time_of_day());  // throws
  if (const auto deadline = deadline_of(*plan); deadline && *deadline <= node_.platform().now()) co_return plan;
  const auto scheduled = std::make_shared<Plan>(*plan);
  scheduled->switchover_at = to_text(at);
  const PlanOptions before = wishes_.at(id).options;
  set_delay(wishes_.at(id).options, delay);
  try {
    if (plan->outlives) co_await keep(scheduled);
  } catch (const Error&) {
    wishes_.at(id).options = before;
    throw;
  }
  start_countdown(*change(id, [&](Plan& its) { its.switchover_at = scheduled->switchover_at; }));
  changed_.notify_all();
  co_return find(id);
}

Task<void> Plans::follow_clock(std::string id) {
  const Duration left = countdowns_.at(id) - node_.platform().now();
  const CalendarTime at = calendar_after(cluster_.time_of_day(), left);
  const std::optional<CalendarTime> shown = calendar_time(find(id)->switchover_at);
  if (!shown || std::chrono::abs(bounded_distance(at, *shown)) < clock_step_least || !is_ours(*find(id))) co_return;
  const PlanPtr plan = change(id, [&](Plan& its) { its.switchover_at = to_text(at); });
  try {
    if (plan->outlives) co_await keep(plan);
  } catch (const Error& error) {
    node_.platform().record("plans.schedule_not_kept", {{"plan", id}, {"reason", error.what()}});
  }
}

std::optional<TimePoint> Plans::deadline_of(const Plan& plan) const {
  if (const auto countdown = countdowns_.find(plan.id); countdown != countdowns_.end()) return countdown->second;
  const std::optional<CalendarTime> at = calendar_time(plan.switchover_at);
  if (!at) return std::nullopt;
  return node_.platform().now() + bounded_distance(*at, cluster_.time_of_day());
}

std::optional<TimePoint> Plans::switchover_deadline(const Run& run, const std::string& guest) const {
  const PlanPtr plan = find(run.id);
  const std::optional<TimePoint> deadline = deadline_of(*plan);
  const std::optional<CalendarTime> first = calendar_time(plan->switchover_at);
  const std::optional<CalendarTime> own = switchover_time(*plan, move_of(run, guest), run.ranks);
  if (!deadline || !first || !own) return std::nullopt;
  return *deadline + (*own - *first);
}

std::optional<Duration> Plans::until_switchover(const Run& run, const std::string& guest) const {
  const std::optional<TimePoint> deadline = switchover_deadline(run, guest);
  if (!deadline) return std::nullopt;
  return std::clamp<Duration>(*deadline - node_.platform().now(), Duration(0), staging_horizon);
}

Task<void> Plans::pass_on_switchover(RunPtr run, std::string guest, PassedOn& passed_on) {
  const PlanPtr plan = find(run->id);
  const PlannedMove move = move_of(*run, guest);
  const std::optional<TimePoint> deadline = switchover_deadline(*run, guest);
  if (!deadline || plan->state != PlanState::running) co_return;
  const PassedOn current{switchover_time(*plan, move, run->ranks), *deadline};
  if (current.at == passed_on.at && std::chrono::abs(current.deadline - passed_on.deadline) < clock_step_least)
    co_return;
  const Duration delay = until_switchover(*run, guest).value_or(Duration(0));
  try {
    co_await cluster_.switch_over(move.migration, delay, plan->asked_by);
    passed_on = current;
  } catch (const Error& error) {
    if (error.code() == Errc::refused) passed_on = current;  // it is not staged; other errors are retried
  }
}

}  // namespace dwcp::node
