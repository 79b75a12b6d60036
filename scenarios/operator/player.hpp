// Starts each event of a scenario at its time, or after another event. The same in simulated and live worlds.
#pragma once

#include "scenarios/operator/administration.hpp"
#include "scenarios/operator/cache_events.hpp"
#include "scenarios/operator/migrations.hpp"
#include "scenarios/operator/plans.hpp"
#include "scenarios/operator/replication.hpp"
#include "scenarios/operator/rollouts.hpp"
#include "scenarios/operator/status_check.hpp"

namespace dwcp::scenarios {

class Player {
 public:
  // Events wait for the initial rules and protection, but no longer than this.
  static constexpr Duration set_up_timeout = std::chrono::seconds(30);

  Player(const Stage& stage, std::uint64_t seed);

  void begin();
  // As Client::poll().
  void poll() { client_.poll(); }
  bool is_waiting() const { return client_.is_waiting(); }
  // An event has not ended yet.
  bool is_busy() const { return !set_up_ || unfinished_ > 0; }
  // Call this once the world is at rest, until it returns true. In a cluster it checks the agents' status.
  bool finish();
  // Records the events that did not end.
  void conclude();
  Administration& administration() { return administration_; }

 private:
  enum class Progress { waiting, running, ended };
  void schedule(std::size_t index, Duration not_before);
  void start(std::size_t index);
  void end(std::size_t index);

  Stage stage_;
  Client client_{stage_};
  MigrationEvents migrations_;
  PlanEvents plans_{stage_, client_};
  CacheEvents caches_{stage_, client_};
  RolloutEvents rollouts_{stage_, client_};
  Administration administration_{stage_, client_};
  ReplicationEvents replication_{stage_, client_};
  StatusCheck status_{stage_};
  std::vector<Progress> progress_;  // by event
  std::size_t unfinished_;
  bool set_up_ = false;
  Progress final_check_ = Progress::waiting;
};

}  // namespace dwcp::scenarios
