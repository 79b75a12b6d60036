#include "scenarios/runner/migration_tracker.hpp"

namespace dwcp::scenarios {

void MigrationTracker::update(const std::string& host, Duration now, MigrationUpdate update) {
  using Step = MigrationUpdate::Step;
  if (update.step == Step::queued) {
    MigrateEvent& request = requests_.emplace_back();
    request.vm = update.vm;
    request.to = update.to;
    request.policy.downtime_max = update.downtime_max;
    request.policy.switchover_timeout = update.switchover_timeout;
    open_[{host, update.vm}] = experiment_.begin_attempt(request, host, now);
    return;
  }
  const std::size_t attempt = open_.at({host, update.vm});
  if (update.step == Step::started) return experiment_.dequeued(attempt, now);
  if (update.step == Step::progressed) return experiment_.progress(attempt, now, update.progress);
  open_.erase({host, update.vm});
  if (update.report)
    experiment_.report(attempt, now, std::move(*update.report), std::move(update.forecast));
  else
    experiment_.give_up(attempt, update.failure);
}

void MigrationTracker::agent_stopped(const std::string& host) {
  std::erase_if(open_, [&](const auto& entry) {
    if (entry.first.first != host) return false;
    experiment_.give_up(entry.second, "the agent of " + host + " ended");
    return true;
  });
}

std::map<std::string, std::string> MigrationTracker::moving() const {
  std::map<std::string, std::string> destinations;
  for (const auto& [key, attempt] : open_) destinations[key.second] = experiment_.attempts()[attempt].event->to;
  return destinations;
}

}  // namespace dwcp::scenarios
