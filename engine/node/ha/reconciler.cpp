#include "engine/node/ha/reconciler.hpp"

#include <algorithm>
#include <ranges>

#include "engine/acp/core/groups.hpp"

namespace dwcp::node {
namespace {

using ActionKind = GuestAction::Kind;

constexpr Duration action_retry = std::chrono::seconds(10), evidence_interval = std::chrono::seconds(2);

bool needs_evidence(const std::pair<const std::string, ReconcileStep>& step) {
  return step.second.action.kind == ActionKind::collect_evidence;
}

}  // namespace

Task<void> Reconciler::run(platform::Scope& scope) {
  for (;;) {
    co_await wake_.wait_until(ha_.platform.now() + Restarts::look_every);
    try {
      co_await pass(scope);
    } catch (const Error& error) {
      restart_timers();
      ha_.platform.record("ha.not_reconciled", {{"reason", error.detail()}});
    }
  }
}

// The waits are for others to act, and they could not either.
void Reconciler::restart_timers() {
  for (Pacing& pacing : pacing_ | std::views::values) pacing.since = ha_.platform.now();
}

Task<void> Reconciler::pass(platform::Scope& scope) {
  const Steps steps = co_await observe();
  if (!ha_.can_act()) co_return restart_timers();
  if (!ha_.store.was_refreshed()) co_return co_await ha_.store.refresh();
  for (const auto& step : steps)
    if (!needs_evidence(step)) dispatch(step.second, scope);
  co_await store_protected_list();
  if (std::ranges::any_of(steps, needs_evidence)) co_await pass_with_evidence(scope);
}

Task<void> Reconciler::pass_with_evidence(platform::Scope& scope) {
  co_await ha_.store.refresh();
  const Steps before = co_await observe();
  if (std::ranges::none_of(before, needs_evidence)) co_return;
  Census census;
  if (ha_.peers.census) census = co_await ha_.peers.census();
  const TimePoint counted_at = ha_.platform.now();
  Steps after = co_await observe();
  for (auto& [id, step] : after) {
    const auto earlier = before.find(id);
    if (earlier == before.end() || !needs_evidence(*earlier) || earlier->second.entry != step.entry) continue;
    if (pacing_.at(id).since > earlier->second.decided_at) continue;
    step.facts.evidence = evidence_about(step.entry, census);
    step.action = reconcile(step.facts);
    step.decided_at = counted_at;
    if (step.action.kind == ActionKind::none)
      pacing_.at(id).not_before = counted_at + (step.facts.abandoned ? action_retry : evidence_interval);
    dispatch(std::move(step), scope);
  }
}

// The steps of all guests that are due.
Task<Reconciler::Steps> Reconciler::observe() {
  const std::set<std::string> busy = busy_;  // the survey may predate the end of their actions
  const LocalSurvey survey = co_await ha_.guests.survey();
  const TimePoint now = ha_.platform.now();
  std::set<std::string> ids;
  for (const auto& [id, guest] : survey.guests) ids.insert(id);
  for (const auto& [id, record] : ha_.store.book().guests())
    if (ha_.store.own(id)) ids.insert(id);
  std::erase_if(ids, [this](const std::string& id) {
    const acp::Guest* entry = ha_.store.known().guest(id);
    return !entry || acp::is_domain(entry->owner);
  });
  std::erase_if(pacing_, [&](const auto& guest) { return !ids.contains(guest.first) && !busy.contains(guest.first); });
  Steps steps;
  for (const std::string& id : ids) {
    if (busy.contains(id)) continue;
    const acp::Guest& entry = *ha_.store.known().guest(id);
    GuestFacts facts = facts_about(entry, survey);
    if (facts.owner != facts.self && facts.local.uuid.empty() && !facts.is_protected)
      continue;  // a name proves nothing
    const Situation situation{entry.owner,       entry.epoch,        facts.local.state,
                              facts.local.cause, facts.is_protected, facts.owner_dead};
    Pacing& pacing = pacing_[id];
    if (pacing.situation != situation || facts.in_hand_over) pacing = {situation, now};
    if (now < pacing.not_before) continue;
    facts.unchanged_for = now - pacing.since;
    GuestAction action = reconcile(facts);
    steps[id] = {entry, std::move(facts), std::move(action), now, pacing.failures};
  }
  co_return steps;
}

GuestFacts Reconciler::facts_about(const acp::Guest& entry, const LocalSurvey& survey) {
  ProtectionStore& store = ha_.store;
  GuestFacts facts{store.self(), entry.owner, store.known().is_dead(entry.owner), entry.restart};
  if (const RestartRecord* record = store.book().find(entry.id); record && entry.restart) {
    const Refusals* refusals = store.book().refusals(entry.id);
    facts.wanted = record->wanted;
    facts.newly_owned = record->epoch < entry.epoch;
    facts.given_back = store.book().is_given_back(entry);
    facts.abandoned = !record->wanted && refusals && refusals->has(entry.owner);
    facts.local = {.vm = record->vm, .uuid = entry.id, .defined = false};
  }
  facts.migrated_in = !entry.came_from.text.empty();
  facts.source_may_undo = facts.migrated_in && !store.known().is_dead(entry.came_from);
  if (const auto local = survey.guests.find(entry.id); local != survey.guests.end()) facts.local = local->second;
  // `protect` was interrupted before it stored the record. The guest was running then, and the lease already covers it.
  if (entry.restart && !store.book().find(entry.id) && facts.local.defined && !facts.local.quarantined)
    facts.wanted =
        facts.local.cause != migration::StopCause::shut_down && facts.local.cause != migration::StopCause::departed;
  facts.in_hand_over = (ha_.here.is_moving && ha_.here.is_moving(facts.local.vm)) || ha_.is_promoting(entry.id);
  facts.migrating = ha_.here.is_migrating && ha_.here.is_migrating(facts.local.vm);
  facts.host_shutting_down = survey.shutting_down;
  const auto& stored = ha_.state.get().protected_guests;
  if (stored.contains(entry.id)) facts.crashes = stored.at(entry.id);
  facts.can_fence = ha_.peers.can_fence;
  facts.byzantine = ha_.peers.byzantine;
  facts.now = ha_.platform.wall_time();
  return facts;
}

// A drained host and a witness are expected to run nothing, so maintenance does not block a failover.
Evidence Reconciler::evidence_about(const acp::Guest& entry, const Census& census) {
  Evidence evidence{.owner_answered = census.answered.contains(entry.owner),
                    .absent_everywhere = !census.defined.contains(entry.id)};
  if (!ha_.peers.census) return evidence;
  if (census.copies.contains(entry.id)) evidence.copies = census.copies.at(entry.id);
  for (const NodeId& host : ha_.peers.members()) {
    const HostRecord* record = ha_.store.hosts().find(host);
    if (census.answered.contains(host) || (record && !record->takes_guests)) continue;
    evidence.absent_everywhere = false;
    if (!ha_.store.known().is_dead(host)) evidence.silent.push_back(host);
  }
  return evidence;
}

Task<void> Reconciler::store_protected_list() {
  const auto& stored = ha_.state.get().protected_guests;
  for (const auto& [id, record] : ha_.store.book().guests())
    if (!stored.contains(id) && ha_.store.is_protected(id)) ha_.state.edit().protected_guests[id];
  const auto is_unprotected = [this](const auto& guest) { return !ha_.store.is_protected(guest.first); };
  if (std::ranges::none_of(stored, is_unprotected)) co_return;
  co_await ha_.store.refresh();
  std::erase_if(ha_.state.edit().protected_guests, is_unprotected);
}

void Reconciler::dispatch(ReconcileStep step, platform::Scope& scope) {
  const ActionKind kind = step.action.kind;
  pacing_.at(step.entry.id).waits_for = kind == ActionKind::wait_for_hosts ? step.action.hosts : std::vector<NodeId>();
  if (kind == ActionKind::none) {
    if (!step.facts.abandoned && !step.facts.given_back) set_problem(step, step.action.reason);
    return;
  }
  if (kind == ActionKind::start && starting_ >= Restarts::starts_at_once) return;
  if (kind == ActionKind::start) ++starting_;
  busy_.insert(step.entry.id);
  scope.spawn(execute(std::move(step)));
}

Task<void> Reconciler::execute(ReconcileStep step) {
  const ActionKind kind = step.action.kind;
  Pacing& pacing = pacing_.at(step.entry.id);  // it stays while the guest is busy
  Duration pause = kind == ActionKind::record_running ? Restarts::renew_every : Restarts::look_every;
  std::string problem;
  try {
    problem = co_await actuator_.execute(step);
    pacing.failures = 0;
  } catch (const Error& error) {
    problem = error.detail();
    ++pacing.failures;
    if (kind == ActionKind::start) pause = action_retry;
  }
  pacing.not_before = ha_.platform.now() + pause;
  set_problem(step, std::move(problem));
  busy_.erase(step.entry.id);
  if (kind == ActionKind::start && starting_-- == Restarts::starts_at_once) wake();
}

void Reconciler::set_problem(const ReconcileStep& step, std::string problem) {
  std::string& known = pacing_.at(step.entry.id).problem;
  if (!problem.empty() && problem != known)
    ha_.platform.record("registry.not_protected", {{"vm", step.facts.local.vm.text}, {"reason", problem}});
  known = std::move(problem);
}

std::string Reconciler::problem(const std::string& guest) const {
  return pacing_.contains(guest) ? pacing_.at(guest).problem : "";
}

std::set<NodeId> Reconciler::blocking_hosts() const {
  std::set<NodeId> hosts;
  for (const Pacing& pacing : pacing_ | std::views::values)
    hosts.insert(pacing.waits_for.begin(), pacing.waits_for.end());
  return hosts;
}

}  // namespace dwcp::node
