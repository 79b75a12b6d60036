// Asks agents for their status until it agrees with the world, or the time is over.
#pragma once

#include "engine/api/messages/cluster.hpp"
#include "scenarios/checkers/status_agrees.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class StatusCheck {
 public:
  // Each of them polls all hosts.
  static constexpr std::size_t agents_max = 5;

  explicit StatusCheck(const Stage& stage) : stage_(stage) {}
  void play(const StatusEvent& event, const std::string& via, const Done& done);

 private:
  void ask(const std::string& host, Duration deadline, const Done& done);
  ClusterStatus reported(const v1::State& state) const;
  ClusterStatus actual(const std::string& observer) const;

  Stage stage_;
};

}  // namespace dwcp::scenarios
