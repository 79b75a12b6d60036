// Plays the events that start or cancel single migrations. Each calls `done` when its migrations have ended.
#pragma once

#include "engine/api/messages/migrations.hpp"
#include "engine/base/random.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class MigrationEvents {
 public:
  MigrationEvents(const Stage& stage, Client& client, std::uint64_t seed)
      : stage_(stage), client_(client), random_(seed, "scenario.churn") {}

  void play(const MigrateEvent& event, const std::string& via, const Done& done);
  void play(const RecallEvent& event, const std::string& via, const Done& done);
  void play(const CancelEvent& event, const std::string& via, const Done& done);
  void play(const TuneEvent& event, const std::string& via, const Done& done);
  void play(const SwitchoverEvent& event, const std::string& via, const Done& done);
  void play(const ChurnEvent& event, const std::string& via, const Done& done) { churn(event, via, done, false); }
  void play(const TryPathEvent& event, const std::string& via, const Done& done);
  void play(const IndexEvent& event, const std::string& via, const Done& done);

  // Records the migrations that no agent accepted before the end of the run.
  void conclude();

 private:
  // Sends the call that `call_for` makes of the ID of the VM's migration in progress.
  using CallFor = std::function<Call(const std::string&)>;
  void change(const std::string& action, const std::string& vm, const CallFor& call_for, const std::string& via,
              const Done& done);
  void switch_plans_over(const v1::SwitchoverRequest& request, const std::string& via, const Done& done);
  void follow_index(bool start, const IndexEvent& event, const std::string& via, const Done& done);
  void churn(const ChurnEvent& event, const std::string& via, const Done& done, bool has_moved);
  std::optional<MigrateEvent> draw(const ChurnEvent& event);
  void not_accepted(const MigrateEvent& request, const std::string& from, Duration asked, const std::string& reason);

  Stage stage_;
  Client& client_;
  Random random_;
  std::list<MigrateEvent> unanswered_;
  std::deque<MigrateEvent> refused_;                   // attempts refer to them
  std::map<const ChurnEvent*, std::size_t> churning_;  // unfinished migrations
};

}  // namespace dwcp::scenarios
