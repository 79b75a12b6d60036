// Plays the events of rollouts. Each ends when the rollout has paused or ended.
#pragma once

#include "engine/api/messages/rollouts.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class RolloutEvents {
 public:
  RolloutEvents(const Stage& stage, Client& client) : stage_(stage), client_(client) {}

  void play(const RolloutEvent& event, const std::string& via, const Done& done);
  void play(const RolloutActionEvent& event, const std::string& via, const Done& done);
  // A rollout that did not complete counts as a refused request, unless `expect` is about rollouts.
  void conclude();

 private:
  void request(const Call& call, const std::string& via, const Done& done);
  void follow(const v1::Rollout& rollout, const Client::Target& hosts, const Done& done);

  Stage stage_;
  Client& client_;
  Duration started_{0};
  std::string unfinished_;
};

}  // namespace dwcp::scenarios
