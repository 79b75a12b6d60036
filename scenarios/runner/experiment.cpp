#include "scenarios/runner/experiment.hpp"

#include "scenarios/format/replicated_vms.hpp"
#include "scenarios/runner/aggregate.hpp"
#include "scenarios/runner/cluster_plan.hpp"
#include "scenarios/runner/guests.hpp"

#include <algorithm>
#include <utility>

namespace dwcp::scenarios {
namespace {

std::set<std::string> names_of(const std::map<std::string, Vm>& vms) {
  std::set<std::string> names;
  for (const auto& [name, vm] : vms) names.insert(name);
  return names;
}

// Without a cluster there are none.
itp::Fleet rules_of(const Scenario& scenario) {
  if (!scenario.cluster) return {};
  return fleet_of(scenario);
}

std::string text_of(const platform::Record& record, std::string_view key) {
  for (const platform::Field& field : record.fields)
    if (const auto* text = field.key == key ? std::get_if<std::string>(&field.value) : nullptr) return *text;
  return {};
}

}  // namespace

Experiment::Experiment(const Scenario& scenario, Bytes window, MemoryEqual::Compare compare,
                       DisksWhole::Look look_at_disks)
    : scenario_(scenario),
      window_(window),
      owner_(names_of(scenario.vms)),
      memory_(std::move(compare)),
      disks_(std::move(look_at_disks)),
      rules_(rules_of(scenario)),
      requests_(scenario),
      throughput_(scenario.topology),
      replication_(replicated_vms(scenario)) {}

void Experiment::guest_changed(GuestChange change) {
  owner_.on_guest(change);
  still_.on_guest(change);
  operator_state_.on_guest(change);
  restart_times_.on_guest(change);
  replication_.on_guest(change);
  outages_.on_guest(change);
  rules_.on_guest(change);
  protected_runs_.on_guest(change);
  if (!lies(change.host)) memory_.on_guest(change);
  if (!lies(change.host)) disks_.on_guest(change);
  for (Attempt& attempt : attempts_) {
    if (attempt.event->vm != change.vm || attempt.resumed) continue;
    if (attempt.report && attempt.report->outcome == migration::Outcome::rolled_back && !attempt.stopped) continue;
    if (change.state == migration::GuestState::paused && change.host == attempt.from) attempt.stopped = change.time;
    if (change.state == migration::GuestState::running && attempt.stopped) {
      if (change.host == attempt.event->to) attempt.resumed = change.time;
      if (change.host == attempt.from) attempt.stopped.reset();  // it runs on; what comes later is another stop
    }
  }
}

void Experiment::heard(const platform::Record& record) {
  const std::string host = record.process.substr(0, record.process.find('/'));
  if (record.name == "agent.ready") outages_.host_up(host, record.time.time_since_epoch());
  caches_.heard(record);
  if (record.name == "migration.decided") {
    const std::string vm = text_of(record, "vm");
    for (Attempt& attempt : attempts_) {
      if (attempt.over || name_of_guest(attempt).text != vm || attempt.from != host) continue;
      attempt.decided = true;
      // While it runs no destination can have all of it: whoever gives it away then was too easily told so.
      if (lies(attempt.event->to) && !owner_.runners(attempt.event->vm).contains(host))
        leave_out(attempt.event->vm, record.time.time_since_epoch(),
                  "handed to " + attempt.event->to + ", which is Byzantine");
    }
  }
  if (!lies(host) && !lies(text_of(record, "peer"))) accounts_.on_record(record);
}

void Experiment::host_lies(const std::string& host, Duration now) {
  if (lies(host)) return;
  for (const auto& [vm, ignored] : scenario_.vms) {
    const auto runners = owner_.runners(vm);
    const bool given = runners.empty() && std::ranges::any_of(attempts_, [&](const Attempt& attempt) {
                         return attempt.decided && attempt.event->vm == vm && attempt.event->to == host;
                       });
    if (given || runners.contains(host)) leave_out(vm, now, "on " + host + ", which is Byzantine");
  }
  liars_.insert(host);
  owner_.distrust(host);
}

void Experiment::leave_out(const std::string& vm, Duration now, std::string why) {
  if (!is_judged(vm)) return;
  unjudged_.push_back({vm, std::move(why), now});
  owner_.leave_out(vm);
  operator_state_.leave_out(vm);
  memory_.leave_out(vm);
  disks_.leave_out(vm);
}

VmId Experiment::name_of_guest(const Attempt& attempt) const { return name_of(scenario_, attempt.event->vm); }

bool Experiment::is_judged(const std::string& vm) const {
  return std::ranges::none_of(unjudged_, [&](const reports::Unjudged& one) { return one.vm == vm; });
}

bool Experiment::attempts_over() const {
  return nothing_open() || std::ranges::all_of(attempts_, [this](const Attempt& attempt) {
           return attempt.over || lies(attempt.from) || (attempt.decided && lies(attempt.event->to));
         });
}

std::size_t Experiment::begin_attempt(const MigrateEvent& event, std::string from, Duration now) {
  Attempt attempt;
  attempt.event = &event;
  attempt.from = std::move(from);
  attempt.asked = now;
  attempt.under_way = true;
  const auto [last, is_first] = last_attempts_.try_emplace(event.vm);
  if (!is_first && attempts_[last->second].from == attempt.from) attempts_[last->second].superseded = true;
  last->second = attempts_.size();
  attempts_.push_back(std::move(attempt));
  ++open_;
  throughput_.begins();
  return attempts_.size() - 1;
}

void Experiment::progress(std::size_t index, Duration now, const migration::Progress& progress) {
  attempts_[index].progress = progress;
  if (series_) series_->add(index, now, progress);
}

void Experiment::report(std::size_t index, Duration now, migration::Report report,
                        std::optional<reports::Foretold> foretold) {
  Attempt& attempt = attempts_[index];
  queues_.on_session(now, "migration of '" + attempt.event->vm + "'", report.window_peak, window_);
  attempt.report = std::move(report);
  attempt.foretold = std::move(foretold);
  attempt.under_way = false;
  if (!std::exchange(attempt.over, true)) --open_;
}

void Experiment::give_up(std::size_t index, const std::string& why) {
  if (closed_) return;
  Attempt& attempt = attempts_[index];
  attempt.under_way = false;
  if (!std::exchange(attempt.over, true)) --open_;
  attempt.failure = why;
}

void Experiment::never_began(const MigrateEvent& event, Duration now, const std::string& why) {
  const std::size_t attempt = begin_attempt(event, host_of(event.vm), now);
  attempts_[attempt].begun = false;
  give_up(attempt, why);
}

void Experiment::found(std::string checker, Duration now, std::string detail) {
  found_.push_back({std::move(checker), now, std::move(detail)});
}

std::string Experiment::host_of(const std::string& vm) const {
  const auto runners = owner_.runners(vm);
  return runners.empty() ? "" : *runners.begin();
}

void Experiment::check_aborts(Duration now, const std::function<void(reports::Result&)>& complete) {
  const auto due = [&](const Expectation& e) { return e.abort && now >= e.after; };
  if (aborted() || std::none_of(scenario_.expect.begin(), scenario_.expect.end(), due)) return;
  reports::Result so_far = result(now);
  complete(so_far);
  for (const Expectation& expectation : scenario_.expect) {
    if (!due(expectation)) continue;
    const auto value = so_far.metric(expectation.threshold.metric);
    if (!value || expectation.threshold.holds(*value)) continue;
    cut_short_ = true;
    abort("'" + expectation.that + "' does not hold at " + to_string(now));
  }
}

void Experiment::finish(Duration now) {
  for (std::size_t i = 0; i < attempts_.size(); ++i)
    if (!attempts_[i].over) attempts_[i].under_way = false;
  owner_.at_end(now);
  memory_.at_end(now);
  disks_.at_end(now);
  queues_.at_end(now);
  leaks_.at_end(now);
  finished_ = true;
}

reports::Result Experiment::result(Duration now) const {
  reports::Result result;
  result.virtual_time = now;
  result.reason = abort_reason_;
  result.violations = found_;
  result.unjudged = unjudged_;
  for (const Checker* checker : checkers())
    for (const Finding& finding : checker->findings())
      result.violations.push_back({std::string(checker->name()), finding.time, finding.detail});
  std::stable_sort(result.violations.begin(), result.violations.end(),
                   [](const auto& a, const auto& b) { return a.time < b.time; });
  for (const Attempt& attempt : attempts_) {
    result.migrations.push_back(migration_result(attempt, host_of(attempt.event->vm), scenario_.topology));
    result.migrations.back().wrong_pages = memory_.wrong_pages(attempt.event->vm);
  }
  add_migration_metrics(result);
  throughput_.add_metrics(result);
  add_aggregate_metrics(result, scenario_.topology);
  caches_.add_metrics(result);
  requests_.add_metrics(result);
  restart_times_.add_metrics(result);
  replication_.add_metrics(result, now);
  outages_.add_to(result);
  if (finished_ && !cut_short_) result.unmet = requests_.unmet(result);
  result.metrics["memory.wrong_pages"] = static_cast<double>(memory_.wrong_pages());
  result.metrics["vms.running"] = static_cast<double>(
      std::ranges::count_if(scenario_.vms, [this](const auto& vm) { return !host_of(vm.first).empty(); }));
  if (scenario_.cluster) result.metrics["hosts.fenced"] = static_cast<double>(fenced_);
  result.metrics["vms.lost"] = static_cast<double>(owner_.lost());
  result.metrics["vms.doubled"] = static_cast<double>(owner_.doubled());
  result.metrics["amst.window_peak_bytes"] = static_cast<double>(queues_.peak().value);
  result.metrics["agents.restarts"] = static_cast<double>(restarts_);
  result.metrics["faults.injected"] = static_cast<double>(faults_);
  return result;
}

}  // namespace dwcp::scenarios
