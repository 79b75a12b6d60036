// Plays the events that are plans of the agents: requests a plan, runs it, and follows it to its end.
#pragma once

#include "engine/api/messages/plans.hpp"
#include "scenarios/hosts/reachability.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class PlanEvents {
 public:
  PlanEvents(const Stage& stage, Client& client)
      : stage_(stage), client_(client), reachability_(stage.scenario.topology) {}

  void play(const EvacuateEvent& event, const std::string& via, const Done& done);
  void play(const RebalanceEvent& event, const std::string& via, const Done& done);
  void play(const PlanEvent& event, const std::string& via, const Done& done);

 private:
  struct Run {
    v1::PlanOrder request;
    Client::Target target;
    std::optional<Duration> by;
    Done done;
    std::set<std::string> leaving = {};  // VMs
    std::string id = {}, host = {};      // of the plan, once it runs
    Duration last_seen{0};
    unsigned submissions = 0;
  };
  using RunPtr = std::shared_ptr<Run>;

  void evacuate(const EvacuateEvent& event, const std::vector<std::string>& hosts, const std::string& via,
                const Done& done);
  void expect_to_leave(Run& run, const std::string& vm, const std::string& host);
  std::vector<std::string> by_priority(const std::set<std::string>& vms) const;
  void submit(const RunPtr& run);
  void follow(const RunPtr& run);
  void on_plans(const RunPtr& run, const std::vector<node::Plan>& plans);
  void left_behind(const std::string& vm, const std::string& reason);

  Stage stage_;
  Client& client_;
  Reachability reachability_;
  unsigned evacuations_ = 0;  // that are running
};

}  // namespace dwcp::scenarios
