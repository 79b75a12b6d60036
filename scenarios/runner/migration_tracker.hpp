// Turns the agents' migrations into the attempts of an experiment, whether an event or a plan started them.
#pragma once

#include <deque>

#include "scenarios/hosts/messages.hpp"
#include "scenarios/runner/experiment.hpp"

namespace dwcp::scenarios {

class MigrationTracker {
 public:
  // The experiment's attempts refer to this object.
  explicit MigrationTracker(Experiment& experiment) : experiment_(experiment) {}

  void update(const std::string& host, Duration now, MigrationUpdate update);
  void agent_stopped(const std::string& host);
  // The destinations of unfinished migrations, by VM.
  std::map<std::string, std::string> moving() const;

 private:
  Experiment& experiment_;
  std::deque<MigrateEvent> requests_;
  std::map<std::pair<std::string, std::string>, std::size_t> open_;  // attempts, by source and VM
};

}  // namespace dwcp::scenarios
