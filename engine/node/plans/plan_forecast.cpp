// When plans will be over: the host of each guest says what its move takes, and plan_times.hpp what follows.
#include "engine/node/messages/control_report.hpp"
#include "engine/node/plans/plan_cost.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/plans/plans.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr std::size_t asked_at_once = 64;  // hosts about their guests; so many are looked at, of one host the rest not
constexpr Duration patience_with_forecasts = std::chrono::seconds(6);
constexpr Duration least_left = std::chrono::seconds(1);
constexpr int pace_changes_by = 2;  // when one beside it begins or ends

}  // namespace

Turns Plans::turns(const PlanOptions& options) const {
  return {.outgoing_max = options.at_once_per_host > 0 ? options.at_once_per_host : node_.config().outgoing_max,
          .incoming_max = node_.config().agent.incoming_max,
          .total_max = options.at_once,
          .first = options.first};
}

Plans::Within Plans::left(const Plan& plan) const {
  const std::optional<CalendarTime> by = calendar_time(plan.by);
  if (!by) return {};
  return std::max<Duration>(least_left, *by - cluster_.time_of_day());
}

// Of one that is under way, at the pace that it has now.
Task<Foretold> Plans::foretell_rest(std::string migration) {
  const ClusterStatePtr state = co_await cluster_.whole();
  const auto found = std::ranges::find(*state->migrations, migration, &ClusterMigration::id);
  Foretold said;
  if (found == state->migrations->end()) {
    said.unknown.push_back("its host does not report migration " + migration);
  } else if (found->state == JobState::ended) {
    said.said.emplace();
  } else if (const std::optional<Duration> time = left_of(*found).time) {
    said.said.emplace().total_time = {*time / pace_changes_by, *time, *time * pace_changes_by};
  } else {
    said.unknown.push_back(found->guest + " is stalled");
  }
  co_return said;
}

Task<Foretold> Plans::foretell_move(PlannedMove move, const PlanOptions& options, Look look, unsigned beside) {
  if (move.state == MoveState::running) co_return co_await foretell_rest(move.migration);
  Order order = without_staging(order_for(move, options));
  Foretold said;
  try {
    co_return co_await cluster_.forecast(move.from, std::move(order), look, beside);
  } catch (const Error& error) {
    said.unknown.push_back(error.detail());
  }
  co_return said;
}

// Tries the next best hosts, as the running plan would. If all refuse, the move and its forecast stay as they are.
Task<Foretold> Plans::redirect_refused(std::shared_ptr<Plan> plan, std::size_t index, const PlanOptions& options,
                                       Foretold said) {
  const GuestRules rules = co_await rules_.rules();
  const ClusterStatePtr state = co_await cluster_.whole();
  PlannedMove move = plan->moves[index];
  std::vector<std::string> tried = plan->emptied;
  for (std::size_t count = 1; count < hosts_tried_max; ++count) {
    tried.push_back(move.to);
    ClusterState planned =
        with_destinations(with_offline_guests(*state, options, {move.from}), fallback_hosts(*plan, options));
    std::vector<Plan> plans = *planned.plans;
    plans.emplace_back(*plan).state = PlanState::running;  // its other moves reserve capacity
    planned.plans = share(std::move(plans));
    const NextHost next = next_host(planned, rules, move, tried);
    if (next.to.empty()) break;
    move.to = next.to;
    move.why = next.why + "; " + said.to + " rejected it: " + said.precheck.refusal;
    Foretold other = co_await foretell_move(move, options, Look::known, 0);
    if (!other.precheck.refusal.empty()) continue;
    plan->moves[index] = move;
    co_return other;
  }
  co_return said;
}

Task<void> Plans::foretell(std::shared_ptr<Plan> plan, PlanOptions options) {
  Foretold silent;
  silent.unknown.push_back("its host did not respond within " + to_string(patience_with_forecasts));
  const auto said = std::make_shared<std::vector<Foretold>>(plan->moves.size(), silent);
  const auto beside = std::make_shared<const std::vector<unsigned>>(moves_beside(*plan, turns(options)));
  const auto next = std::make_shared<std::size_t>(0);
  // A guest that goes alone is not kept waiting, nor is a plan that runs.
  const std::size_t measured = plan->kind == PlanKind::place || !plan->earlier.empty() ? 0 : asked_at_once;
  const auto ask = [&options](Plans& self, auto its, auto all, auto others, auto turn,
                              std::size_t looks) -> Task<void> {
    while (*turn < its->moves.size()) {
      const std::size_t i = (*turn)++;
      const Look look = i < looks ? Look::measure : Look::known;
      Foretold one = co_await self.foretell_move(its->moves[i], options, look, (*others)[i]);
      // Earlier waves change what a destination has free, so only the first is judged now.
      if (its->moves[i].wave > 1) one.precheck = {};
      (*all)[i] = one;
      if (one.precheck.refusal.empty() || !options.moves.empty()) continue;
      (*all)[i] = co_await self.redirect_refused(its, i, options, std::move(one));
    }
  };
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    for (std::size_t i = 0; i < std::min(asked_at_once, plan->moves.size()); ++i)
      scope.spawn(ask(*this, plan, said, beside, next, measured));
    co_return;
  };
  try {
    co_await platform::with_deadline(node_.platform(), patience_with_forecasts, "forecasting the plan's migrations",
                                     platform::in_scope(node_.platform(), std::move(body)));
  } catch (const Error& error) {
    if (error.code() != make_error_code(Errc::timed_out)) throw;
  }
  tell_times(*plan, *said, turns(options), left(*plan));
  if (!plan->cost) co_return;
  std::map<std::size_t, Bytes> sent;
  for (std::size_t i = 0; i < said->size(); ++i)
    if (const auto& forecast = (*said)[i].said) sent[i] = forecast->wire.likely;
  const ClusterStatePtr state = co_await cluster_.whole();
  plan->cost = cost_of(*state, *plan, sent);
}

}  // namespace dwcp::node
