#include "engine/node/rollout/steps.hpp"

#include <algorithm>

#include "engine/node/host/door.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/commands.hpp"
#include "engine/node/rollout/gate.hpp"
#include "engine/node/rollout/staging.hpp"
#include "engine/node/rollout/trial.hpp"

namespace dwcp::node {
namespace {

using Step = Rollout::Step;
using HostState = RolloutHost::State;

constexpr unsigned drain_rounds = 4;
constexpr Duration health_grace = std::chrono::minutes(1), health_poll = std::chrono::seconds(2);

// Unlike a full disk, a lost quorum or an expired certificate.
bool implicates_release(const Finding& error) {
  return error.check == Finding::Check::hypervisor || error.check == Finding::Check::watchdog;
}

std::string doctor_text(const Finding& error) { return "doctor on " + error.host + ": " + error.message; }

// Returns the first error of any of the hosts, if errors last for longer than `grace`.
Task<std::optional<Finding>> lasting_error(StepContext& context, std::vector<std::string> hosts, Duration grace) {
  const TimePoint deadline = context.now() + grace;
  for (const std::string& host : hosts) {
    for (;;) {
      const Findings errors = co_await context.doctor(host);
      if (errors.empty()) break;
      if (context.now() >= deadline) co_return errors.front();
      co_await context.sleep(health_poll);
    }
  }
  co_return std::nullopt;
}

// Planning for a large cluster must not block the agent's control executor.
Task<Drain> compute_drain(StepContext& context, std::function<Drain()> plan) {
  const auto drain = std::make_shared<Drain>();
  std::function<WorkList()> job = [drain, compute = std::move(plan)] {
    *drain = compute();
    return WorkList();
  };
  co_await context.cluster.node().platform().compute().run("plan", std::move(job));
  co_return *drain;
}

// The last host keeps the old release for longest.
void hand_over_if_needed(Rollout& rollout, const RolloutView& view) {
  if (!rollout.in_batch(rollout.coordinator)) return;
  for (const RolloutHost& host : rollout.hosts)
    if (view.figures(host.name) && !rollout.in_batch(host.name)) rollout.coordinator = host.name;
  ++rollout.term;
}

Task<void> wait_for_window(StepContext& context) {
  if (context.rollout.spec.window.empty() || context.rollout.reverts()) co_return;
  const std::string window = context.rollout.spec.window;
  if (!is_window_open(context.cluster, window)) co_await context.note("waiting for the window " + window);
  while (!is_window_open(context.cluster, window)) co_await context.sleep(health_poll);
}

Task<void> begin_batch(StepContext& context) {
  co_await wait_for_window(context);
  const RolloutView view = co_await view_for_rollout(context.cluster);
  std::function<Drain()> plan = [view, rollout = context.rollout] {
    return next_batch(after_switchovers(view, rollout), rollout);
  };
  const Drain drain = co_await compute_drain(context, std::move(plan));
  if (!drain.obstacle.empty()) throw Error(ErrorKind::no_destination, drain.obstacle);
  RolloutEdit begin = [&](Rollout& rollout) {
    for (const std::uint32_t host : drain.hosts)
      rollout.batch.push_back({host, !view.figures(rollout.hosts[host].name)->takes_guests});
    rollout.step = Step::drain;
    rollout.batch_reverts = rollout.reverts();
    hand_over_if_needed(rollout, view);
  };
  co_await context.commit(std::move(begin));
}

// Returns the moves with their outcomes.
Task<std::vector<PlannedMove>> run_moves(StepContext& context, std::vector<PlannedMove> moves) {
  PlanWish wish{PlanWish::What::moves, "", {.migration = unstaged_options(context.rollout.spec)}};
  for (const PlannedMove& move : moves) wish.options.moves.push_back({move.uuid, move.to, move.wave});
  PlanPtr plan = co_await context.plans.make(std::move(wish), context.rollout.asked_by, std::nullopt);
  context.reload();
  plan = co_await context.plans.begin(plan->id);
  try {
    for (; !plan->took; plan = context.plans.find(plan->id)) co_await context.sleep();
  } catch (const Error&) {
    if (context.plans.find(plan->id)->state == PlanState::running) context.plans.cancel(plan->id);
    throw;
  }
  co_return plan->moves;
}

// Returns when the batch has no active guests, and quorum and failover capacity allow it to go down.
Task<void> empty_batch(StepContext& context) {
  std::vector<std::uint32_t> hosts(context.rollout.batch.size());
  std::ranges::transform(context.rollout.batch, hosts.begin(), &BatchHost::host);
  std::set<std::string> avoided;
  std::string failure;
  for (unsigned round = 0; round < drain_rounds; ++round) {
    const RolloutView view = co_await view_for_rollout(context.cluster);
    std::function<Drain()> plan = [view, rollout = context.rollout, hosts, avoided] {
      return plan_drain(view, rollout, hosts, avoided);
    };
    const Drain drain = co_await compute_drain(context, std::move(plan));
    if (!drain.obstacle.empty()) throw Error(ErrorKind::no_destination, failure.empty() ? drain.obstacle : failure);
    if (drain.moves.empty()) co_return;
    const std::vector<PlannedMove> moves = co_await run_moves(context, drain.moves);
    for (const PlannedMove& move : moves) {
      if (move.state == MoveState::completed) continue;
      avoided.insert(move.to);
      failure = "guest " + move.guest + " could not leave " + move.from + ": " + move.reason;
    }
  }
  throw Error(ErrorKind::check_failed, failure.empty() ? "guests keep arriving at a drained host" : failure);
}

// A migration that a previous coordinator or an operator has started may take long, and is no failure.
Task<void> wait_for_migrations(StepContext& context) {
  const auto involves_batch = [&](const ClusterMigration& move) {
    return move.state != JobState::ended && (context.rollout.in_batch(move.from) || context.rollout.in_batch(move.to));
  };
  for (const TimePoint deadline = context.now() + context.rollout.spec.timeout; context.now() < deadline;) {
    const RolloutView view = co_await view_for_rollout(context.cluster);
    if (std::ranges::none_of(*view.cluster.migrations, [&](const ClusterMigration& move) {
          return involves_batch(move) && view.figures(move.from);
        }))
      break;
    co_await context.sleep();
  }
}

Task<void> drain_batch(StepContext& context) {
  const std::vector<std::string> hosts = context.rollout.batch_names();
  const bool is_untouched =
      !context.rollout.reverts() &&
      std::ranges::all_of(context.rollout.batch, [](const BatchHost& one) { return one.run == 0; });
  if (is_untouched) {
    // An error that is there already must not be blamed on the release.
    const auto error = co_await lasting_error(context, hosts, Duration(0));
    if (error) throw Error(ErrorKind::check_failed, doctor_text(*error));
  }
  for (const std::string& host : hosts) co_await context.set_open(host, false);
  co_await release_staged(context);
  co_await wait_for_migrations(context);
  co_await empty_batch(context);
  if (is_untouched) {
    for (std::size_t member = 0; member < hosts.size(); ++member) co_await measure_baseline(context, member);
    co_await empty_batch(context);  // the hosts were open meanwhile
  }
  co_await context.advance(Step::hook);
}

// Returns whether there were any.
Task<bool> skip_removed_hosts(StepContext& context) {
  const auto is_due = [&context](const RolloutHost& host) {
    return host.state != HostState::skipped && context.cluster.node().registry().members().is_removed(host.name);
  };
  if (std::ranges::none_of(context.rollout.hosts, is_due)) co_return false;
  RolloutEdit skip = [&](Rollout& rollout) {
    for (RolloutHost& host : rollout.hosts)
      if (is_due(host)) host.state = HostState::skipped;
    std::erase_if(rollout.batch,
                  [&](const BatchHost& one) { return rollout.hosts[one.host].state == HostState::skipped; });
  };
  co_await context.commit(std::move(skip));
  co_return true;
}

// Returns false if a host was removed, and after a timeout, which pauses the rollout or rejects the release.
Task<bool> wait_for_hosts(StepContext& context, bool (*is_awaited)(const BatchHost&)) {
  const Rollout& rollout = context.rollout;
  const TimePoint deadline = context.now() + rollout.spec.timeout;
  while (context.now() < deadline && std::ranges::any_of(rollout.batch, is_awaited)) {
    const bool skipped = co_await skip_removed_hosts(context);
    if (skipped) co_return false;
    co_await context.sleep();
  }
  const auto late = std::ranges::find_if(rollout.batch, is_awaited);
  if (late == rollout.batch.end()) co_return true;
  const std::string host = "host " + rollout.name_of(*late), within = " within " + to_string(rollout.spec.timeout);
  if (late->hook == BatchHost::Hook::returned)
    co_await context.reject(host + " did not pass the check '" + rollout.spec.check + "'" + within +
                            "; see its agent's log");
  else if (late->hook == BatchHost::Hook::waiting)
    co_await context.pause(host + " did not start its hook" + within + "; see its agent's log");
  else
    co_await context.pause(host + " did not report its " +
                           enum_name(RolloutSpec::wait_for_names, rollout.spec.wait_for) + within +
                           "; finish its maintenance by hand, or skip it");
  co_return false;
}

bool is_unchecked(const BatchHost& member) { return member.hook != BatchHost::Hook::checked; }
bool is_in_hook(const BatchHost& member) { return member.may_reboot(); }

Task<void> await_hooks(StepContext& context) {
  co_await stage_next_batch(context);
  const bool returned = co_await wait_for_hosts(context, is_unchecked);
  if (returned) co_await context.advance(Step::doctor);
}

Task<void> check_batch(StepContext& context) {
  const auto error = co_await lasting_error(context, context.rollout.batch_names(), health_grace);
  const Step next = context.rollout.batch_reverts ? Step::release : Step::trial;
  if (!error)
    co_await context.advance(next);
  else if (implicates_release(*error))
    co_await context.reject(doctor_text(*error));
  else
    co_await context.pause(doctor_text(*error));
}

Task<void> try_batch(StepContext& context) {
  co_await wait_for_migrations(context);
  const Rollout& rollout = context.rollout;
  for (std::size_t member = 0; member < rollout.batch.size(); ++member)
    if (rollout.hosts[rollout.batch[member].host].trial == RolloutHost::Trial::none)
      co_return co_await run_trial(context, member);
  co_await context.advance(Step::release);
}

Task<void> release_batch(StepContext& context) {
  const std::vector<BatchHost> batch = context.rollout.batch;
  for (const BatchHost& member : batch)
    if (!member.keep_closed) co_await context.set_open(context.rollout.name_of(member), true);
  RolloutEdit finish = [](Rollout& rollout) {
    for (const BatchHost& member : std::exchange(rollout.batch, {}))
      rollout.hosts[member.host].state = rollout.batch_reverts ? HostState::rolled_back : HostState::upgraded;
  };
  co_await context.commit(std::move(finish));
}

// A rollback starts with the hosts that are in maintenance already. Those whose hook never started are just released.
Task<void> reverse_batch(StepContext& context) {
  const std::vector<BatchHost> batch = context.rollout.batch;
  std::vector<BatchHost> changed;
  for (const BatchHost& member : batch) {
    if (context.rollout.hosts[member.host].has_release())
      changed.push_back({member.host, member.keep_closed});
    else if (!member.keep_closed)
      co_await context.set_open(context.rollout.name_of(member), true);
  }
  RolloutEdit reverse = [&](Rollout& rollout) {
    rollout.batch = changed;
    rollout.batch_reverts = true;
    rollout.step = Step::drain;
  };
  co_await context.commit(std::move(reverse));
}

// Such a refusal says nothing about the release.
bool was_refused_for_maintenance(const ClusterMigration& move) {
  const std::string objection = maintenance_objection(move.to, {});
  return move.reason.contains(objection.substr(0, objection.find(';')));
}

Task<StageEvidence> gather_evidence(StepContext& context) {
  co_await skip_removed_hosts(context);
  std::vector<std::string> upgraded;
  for (const RolloutHost& host : context.rollout.hosts)
    if (host.has_release()) upgraded.push_back(host.name);
  const auto is_upgraded = [&](const std::string& host) { return std::ranges::contains(upgraded, host); };
  const auto error = co_await lasting_error(context, upgraded, health_grace);
  const RolloutView view = co_await view_for_rollout(context.cluster);
  StageEvidence evidence;
  for (const ClusterMigration& move : *view.cluster.migrations)
    if (move.ended_at >= context.rollout.started_at && move.outcome != "cancelled" &&
        !was_refused_for_maintenance(move))
      evidence.migrations.add(is_upgraded(move.from) || is_upgraded(move.to),
                              move.outcome == "completed" ? "" : move.id + ": " + move.reason);
  if (!error) co_return evidence;
  if (!implicates_release(*error)) evidence.trouble = doctor_text(*error);
  for (const ClusterHost& host : *view.cluster.hosts) {
    if (!view.figures(host.name)) continue;
    const Findings errors = co_await context.doctor(host.name);
    evidence.health.add(is_upgraded(host.name), errors.empty() ? "" : doctor_text(errors.front()));
  }
  co_return evidence;
}

Task<void> end_stage(StepContext& context) {
  if (context.rollout.stage + 1U < context.rollout.stages()) {
    co_await context.note("watching stage " + std::to_string(context.rollout.stage + 1) + " for " +
                          to_string(context.rollout.spec.soak));
    co_await context.sleep(context.rollout.spec.soak);
  }
  const StageEvidence evidence = co_await gather_evidence(context);
  const StageVerdict verdict = judge_stage(context.rollout, evidence);
  RolloutEdit decide = [&](Rollout& rollout) {
    if (verdict.action == StageVerdict::Action::roll_back) rollout.reject(verdict.reason);
    if (verdict.action == StageVerdict::Action::pause) rollout.enter(Rollout::State::paused, verdict.reason);
    if (!rollout.reverts()) ++rollout.stage;  // to resume is to accept the stage
  };
  co_await context.commit(std::move(decide));
}

Task<void> end_rollout(StepContext& context) {
  co_await release_staged(context);
  RolloutEdit end = [](Rollout& stored) {
    stored.enter(stored.reverts() ? Rollout::State::rolled_back : Rollout::State::completed);
  };
  co_await context.commit(std::move(end));
}

Task<void> continue_batch(StepContext& context) {
  const Rollout& rollout = context.rollout;
  const bool turns = rollout.reverts() && !rollout.batch_reverts;
  if (turns || rollout.step == Step::drain) {
    const bool returned = co_await wait_for_hosts(context, is_in_hook);
    if (!returned) co_return;
  }
  constexpr std::array steps{drain_batch, await_hooks, check_batch, try_batch, release_batch};
  const auto step = turns ? reverse_batch : steps.at(static_cast<std::size_t>(rollout.step));
  co_await step(context);
}

Task<void> next_step(StepContext& context) {
  const Rollout& rollout = context.rollout;
  if (!rollout.batch.empty()) return continue_batch(context);
  if (!hosts_due(rollout).empty()) return begin_batch(context);
  if (!rollout.reverts() && rollout.stage < rollout.stages()) return end_stage(context);
  return end_rollout(context);
}

}  // namespace

Task<void> run_rollout_step(StepContext& context) {
  co_await skip_removed_hosts(context);
  co_await next_step(context);
}

}  // namespace dwcp::node
