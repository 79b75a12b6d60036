// What a scenario asked for, and whether it happened: guests that were to leave a host, events that were to begin,
// migrations that were to complete.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/result.hpp"
#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

class Requests {
 public:
  // A guest that an evacuation is to move off a host.
  struct Leaving {
    std::string vm, host;
    Duration asked{0};
    std::optional<Duration> by;  // since the beginning
    std::string no_place;        // why it cannot leave; empty: it can
  };

  // The scenario outlives it.
  explicit Requests(const Scenario& scenario) : scenario_(scenario), events_(scenario.events) {}

  void to_leave(Leaving guest) { leaving_.push_back(std::move(guest)); }
  // One that was to leave stays after all.
  void cannot_leave(const std::string& vm, const std::string& why);
  // An event that came to nothing, without a migration; `why` is a sentence.
  void came_to_nothing(std::string vm, Duration now, std::string why) {
    missed_.push_back({"not_begun", std::move(vm), std::move(why), now});
  }
  void refused(Duration now, std::string why) { missed_.push_back({"refused", "", std::move(why), now}); }
  // The event at this index has started: `after` can make that later than its `at`.
  void started(std::size_t event, Duration now) {
    events_[event].at = now;
    started_[event] = true;
  }
  bool has_started(std::size_t event) const { return started_[event]; }
  // Those that have started have their actual time.
  const std::vector<Event>& events() const { return events_; }
  const std::vector<Leaving>& leaving() const { return leaving_; }
  // A rebalance plans to move this VM.
  void to_rebalance(std::string vm) { rebalanced_.push_back(std::move(vm)); }
  const std::vector<std::string>& rebalanced() const { return rebalanced_; }
  // Metrics that events report themselves.
  std::map<std::string, double>& metrics() { return metrics_; }
  void fault(Duration now) {
    if (!first_fault_) first_fault_ = now;
  }

  // migrations.not_begun, and the metrics of evacuations where there were any: from what became of the migrations.
  void add_metrics(reports::Result& result) const;
  // The run is over: everything that did not happen, in the order in which it was asked for.
  std::vector<reports::Unmet> unmet(const reports::Result& result) const;

 private:
  const Scenario& scenario_;
  std::vector<Event> events_;
  std::vector<bool> started_ = std::vector<bool>(events_.size());
  std::vector<std::string> rebalanced_;
  std::vector<Leaving> leaving_;
  std::vector<reports::Unmet> missed_;
  std::optional<Duration> first_fault_;
  std::map<std::string, double> metrics_;
};

// Marks what a threshold of the scenario speaks of: it decides then. Whoever says how many migrations complete, and not
// only how many at least, has spoken of those that do not.
void mark_expected(const Scenario& scenario, std::vector<reports::Unmet>& unmet);

}  // namespace dwcp::scenarios
