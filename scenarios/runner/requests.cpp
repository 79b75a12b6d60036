#include "scenarios/runner/requests.hpp"

#include <algorithm>
#include <map>

namespace dwcp::scenarios {
namespace {

using Leaving = Requests::Leaving;
using reports::MigrationResult;
using reports::Unmet;

Duration end_of(const MigrationResult& m) { return m.started + m.total_time; }

// The migrations of a result, by guest.
class MovesOf {
 public:
  explicit MovesOf(const reports::Result& result) {
    for (const MigrationResult& m : result.migrations) moves_[m.vm].push_back(&m);
  }
  const std::vector<const MigrationResult*>& operator[](const std::string& vm) const {
    static const std::vector<const MigrationResult*> none;
    const auto found = moves_.find(vm);
    return found == moves_.end() ? none : found->second;
  }

  // When the guest had left; nothing: it is still there.
  std::optional<Duration> left_at(const Leaving& guest) const {
    for (const MigrationResult* m : (*this)[guest.vm])
      if (m->from == guest.host && m->outcome == "completed" && end_of(*m) >= guest.asked) return end_of(*m);
    return std::nullopt;
  }

  std::string why_still_there(const Leaving& guest) const {
    if (!guest.no_place.empty()) return guest.no_place;
    const MigrationResult* last = nullptr;
    for (const MigrationResult* m : (*this)[guest.vm])
      if (m->from == guest.host && m->started >= guest.asked) last = m;
    if (!last) return "its migration had not begun when the run ended";
    if (last->outcome == "unfinished") return "it was migrating to " + last->to + " when the run ended";
    return last->reason.empty() ? "its migration to " + last->to + " did not complete" : last->reason;
  }

 private:
  std::map<std::string, std::vector<const MigrationResult*>> moves_;
};

Unmet about(std::string what, const MigrationResult& m, std::string text) {
  if (!m.reason.empty()) text += ": " + m.reason;
  return {std::move(what), m.vm, std::move(text), m.started};
}

// Cancellations are asked for, too.
void add_cancels(const std::vector<Event>& events, const MovesOf& moves, Duration end, std::vector<Unmet>& found) {
  for (const Event& event : events) {
    const auto* cancel = event.as<CancelEvent>();
    if (!cancel || event.at > end) continue;
    const std::string& vm = cancel->vm;
    const auto& all = moves[vm];
    const auto met = std::ranges::find_if(all, [&](const MigrationResult* m) {
      return m->started <= event.at && (m->total_time == Duration::zero() || event.at <= end_of(*m));
    });
    if (met == all.end())
      found.push_back({"not_begun", vm, "there was no migration of " + vm + " to cancel", event.at});
    else if ((*met)->outcome == "completed")
      found.push_back({"not_begun", vm, "the cancellation came too late: " + vm + " was handed over", event.at});
  }
}

bool was_cancelled(const std::vector<Event>& events, const MigrationResult& m) {
  return std::ranges::any_of(events, [&](const Event& event) {
    const auto* cancel = event.as<CancelEvent>();
    return cancel && cancel->vm == m.vm && m.started <= event.at && event.at <= end_of(m);
  });
}

// Of the migrations that were to be over by then; nothing: there were none.
std::optional<std::size_t> late_ones(const std::vector<Event>& events, const reports::Result& result) {
  std::optional<std::size_t> late;
  for (const Event& event : events) {
    const auto* move = event.as<MigrateEvent>();
    if (!move || move->policy.within == Duration(0)) continue;
    const auto its = std::ranges::find_if(result.migrations, [&](const MigrationResult& m) {
      return m.vm == move->vm && (move->to.empty() || m.to == move->to) && m.started >= event.at;
    });
    const bool in_time =
        its != result.migrations.end() && its->outcome == "completed" && end_of(*its) <= event.at + move->policy.within;
    late = late.value_or(0) + (in_time ? 0 : 1);
  }
  return late;
}

}  // namespace

void Requests::cannot_leave(const std::string& vm, const std::string& why) {
  const auto last = std::ranges::find(leaving_.rbegin(), leaving_.rend(), vm, &Leaving::vm);
  if (last != leaving_.rend()) last->no_place = why;
}

void Requests::add_metrics(reports::Result& result) const {
  for (const auto& [name, value] : metrics_) result.metrics[name] = value;
  const auto never = std::ranges::count(result.migrations, "not_begun", &MigrationResult::outcome);
  result.metrics["migrations.not_begun"] = static_cast<double>(never);
  result.metrics["requests.refused"] = static_cast<double>(std::ranges::count(missed_, "refused", &Unmet::what));
  if (const auto late = late_ones(events_, result)) result.metrics["migrations.late"] = static_cast<double>(*late);
  const bool evacuated = std::ranges::any_of(
      scenario_.events, [](const Event& event) { return event.as<EvacuateEvent>() || event.as<PlanEvent>(); });
  if (!evacuated) return;
  std::multimap<std::string_view, const Leaving*> by_vm;
  for (const Leaving& guest : leaving_) by_vm.emplace(guest.vm, &guest);
  for (MigrationResult& m : result.migrations)
    for (auto [it, end] = by_vm.equal_range(m.vm); it != end; ++it)
      if (const Leaving& guest = *it->second;
          guest.host == m.from && m.started >= guest.asked && m.outcome == "completed") {
        m.waited = m.started - guest.asked;
        by_vm.erase(it);
        break;
      }
  const MovesOf moves(result);
  std::size_t finished = 0, late = 0;
  Duration last{0};
  for (const Leaving& guest : leaving_) {
    const auto left = moves.left_at(guest);
    if (!left) continue;
    ++finished;
    late += guest.by && *left > *guest.by;
    last = std::max(last, *left - guest.asked);
  }
  result.metrics["evacuation.finished"] = static_cast<double>(finished);
  result.metrics["evacuation.left_behind"] = static_cast<double>(leaving_.size() - finished);
  result.metrics["evacuation.late"] = static_cast<double>(late);
  result.metrics["evacuation.last_s"] = to_seconds(last);
}

std::vector<Unmet> Requests::unmet(const reports::Result& result) const {
  const MovesOf moves(result);
  std::vector<Unmet> found = missed_;
  std::map<std::string, Duration> leaving;  // since when
  for (const Leaving& guest : leaving_) {
    leaving.emplace(guest.vm, guest.asked);
    const auto left = moves.left_at(guest);
    if (!left)
      found.push_back({"left_behind", guest.vm,
                       guest.vm + " is left behind on " + guest.host + ": " + moves.why_still_there(guest),
                       guest.asked});
    else if (guest.by && *left > *guest.by)
      found.push_back(
          {"late", guest.vm,
           guest.vm + " left " + guest.host + " at " + to_string(*left) + ", " + to_string(*left - *guest.by) + " late",
           guest.asked});
  }
  add_cancels(events_, moves, result.virtual_time, found);
  const bool always_faulty =
      std::ranges::any_of(scenario_.faults, [](const Fault& f) { return f.as<RareFault>() != nullptr; });
  for (const MigrationResult& m : result.migrations) {
    const std::string way = " from " + m.from + " to " + m.to;
    if (m.outcome == "not_begun") found.push_back(about("not_begun", m, m.vm + " never started migrating" + way));
    const auto since = leaving.find(m.vm);
    if (since != leaving.end() && m.started >= since->second) continue;  // has been said
    if (m.outcome == "unfinished" && !result.reason.empty())
      found.push_back(about("unfinished", m, m.vm + " was migrating" + way + " when the run ended"));
    // Of one whose agent ended nobody knows when it did.
    const Duration ended = m.total_time > Duration::zero() ? end_of(m) : result.virtual_time;
    const bool faulty = always_faulty || (first_fault_ && *first_fault_ <= ended);
    if (m.outcome == "rolled_back" && !faulty && !was_cancelled(events_, m))
      found.push_back(
          about("rolled_back", m, m.vm + " still runs on " + m.from + " instead of " + m.to + ", without a fault"));
  }
  std::ranges::stable_sort(found, {}, &Unmet::time);
  return found;
}

void mark_expected(const Scenario& scenario, std::vector<Unmet>& unmet) {
  const auto speaks_of = [&](const std::string& what) {
    return std::ranges::any_of(scenario.expect, [&](const Expectation& expectation) {
      const Threshold& t = expectation.threshold;
      if (t.metric == reports::metric_of_unmet(what)) return true;
      if (what == "refused") return false;
      const bool exactly = t.comparison == Comparison::equal || t.comparison == Comparison::less ||
                           t.comparison == Comparison::less_or_equal;
      const bool evacuation = what == "left_behind" || what == "late";
      return exactly && t.metric == (evacuation ? "evacuation.finished" : "migrations.completed");
    });
  };
  std::map<std::string, bool> spoken_of;
  for (Unmet& one : unmet) {
    const auto [known, is_new] = spoken_of.try_emplace(one.what);
    if (is_new) known->second = speaks_of(one.what);
    one.expected = known->second;
  }
}

}  // namespace dwcp::scenarios
