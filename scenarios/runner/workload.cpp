#include "scenarios/runner/workload.hpp"

#include <algorithm>

namespace dwcp::scenarios {
namespace {

double byte_count(Bytes bytes) { return static_cast<double>(bytes.value); }

double local_disk_bytes(const Vm& vm) {
  double bytes = 0;
  for (const auto& [name, disk] : vm.disks)
    if (!disk.shared) bytes += byte_count(disk.size) * disk.filled.value;
  return bytes;
}

double bytes_to_move(const Vm& vm) { return byte_count(vm.memory) + local_disk_bytes(vm); }

double memory_share_sent(const Vm& vm, const Attempt& attempt, Duration now) {
  const migration::Progress& progress = attempt.progress;
  if (progress.round == 0 || progress.sent == Bytes(0)) return 0;
  const double share = byte_count(progress.sent) / byte_count(progress.sent + progress.remaining);
  if (progress.round > 1 || vm.dirty.pattern == DirtyPattern::none) return share;
  // `remaining` covers only this round. Pages dirtied during the first round are sent again.
  const double round_s = to_seconds(now - attempt.asked) / share;
  const double dirtied = std::min(static_cast<double>(vm.dirty.rate.value) / 8 * round_s,
                                  byte_count(std::min(vm.dirty.working_set, vm.memory)));
  return share / (1 + dirtied / byte_count(vm.memory));
}

double bytes_moved(const Vm& vm, const Attempt& attempt, Duration now) {
  if (attempt.over) return bytes_to_move(vm);
  const double disks =
      byte_count(attempt.progress.disk_copied) / std::max(1.0, byte_count(attempt.progress.disk_total));
  return byte_count(vm.memory) * memory_share_sent(vm, attempt, now) + local_disk_bytes(vm) * std::min(disks, 1.0);
}

// How often each VM migrates in the whole run, apart from churn and retries.
std::map<std::string, std::size_t> expected_moves(const Scenario& scenario, const Experiment& experiment) {
  const Requests& requests = experiment.requests();
  std::map<std::string, std::size_t> moves, evacuations;
  for (const Requests::Leaving& guest : requests.leaving())
    if (guest.no_place.empty()) ++moves[guest.vm];
  for (const std::string& vm : requests.rebalanced()) ++moves[vm];
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const Event& event = scenario.events[i];
    if (const auto* migrate = event.as<MigrateEvent>()) ++moves[migrate->vm];
    if (const auto* recall = event.as<RecallEvent>()) ++moves[recall->vm];
    if (requests.has_started(i)) continue;
    if (const auto* plan = event.as<PlanEvent>())
      for (const PlanEvent::Move& move : plan->moves) ++moves[move.vm];
    if (const auto* evacuate = event.as<EvacuateEvent>())
      for (const std::string& host : evacuate->emptied) ++evacuations[host];
  }
  if (evacuations.empty()) return moves;
  for (const auto& [name, vm] : scenario.vms)
    if (evacuations.contains(experiment.host_of(name))) ++moves[name];
  return moves;
}

void add_schedule(const Requests& requests, Workload& work) {
  std::map<std::string, Duration> starts;
  for (const Event& event : requests.events()) {
    const Duration start = event.after.empty() ? event.at : std::max(event.at, starts[event.after] + event.delay);
    starts[event.name] = start;
    work.last_event = std::max(work.last_event, start);
    if (const auto* churn = event.as<ChurnEvent>()) work.churn_until = std::max(work.churn_until, churn->until);
  }
}

}  // namespace

Workload workload_of(const Scenario& scenario, const Experiment& experiment, Duration now) {
  Workload work;
  add_schedule(experiment.requests(), work);
  auto to_come = expected_moves(scenario, experiment);
  for (const Attempt& attempt : experiment.attempts()) {
    const Vm& vm = scenario.vms.at(attempt.event->vm);
    work.bytes += bytes_to_move(vm);
    work.bytes_done += bytes_moved(vm, attempt, now);
    ++work.migrations;
    if (attempt.over) ++work.migrations_ended;
    if (std::size_t& count = to_come[attempt.event->vm]; count > 0) --count;
  }
  for (const auto& [vm, count] : to_come) {
    work.bytes += static_cast<double>(count) * bytes_to_move(scenario.vms.at(vm));
    work.migrations += count;
  }
  return work;
}

}  // namespace dwcp::scenarios
