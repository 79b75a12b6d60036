// What a host's agent says of its migrations when they begin, by the code and from the knowledge that agents have on
// real hosts, once it has looked at what the guest writes. It only looks: the run goes as it would without it.
#pragma once

#include <map>
#include <memory>

#include "engine/node/forecasts/foresight.hpp"
#include "hypervisor/model/host.hpp"
#include "reports/foretold.hpp"
#include "scenarios/runner/foreign_forecaster.hpp"

namespace dwcp::scenarios {

// What all hosts of a world have for their forecasts.
struct CommonKnowledge {
  std::shared_ptr<node::PastMoves> past = std::make_shared<node::PastMoves>();  // they tell one another
  std::shared_ptr<ForeignForecaster> forecaster = {};                           // null: none
};

class Foreteller {
 public:
  // References outlive it, as the agent's life does.
  Foreteller(platform::Platform& platform, migration::Agent& agent, const model::GuestHost& guests,
             const CommonKnowledge& common)
      : platform_(platform), agent_(agent), guests_(guests), knows_(common.past), foreign_(common.forecaster) {}

  // What keeps it from that is recorded.
  Task<void> try_path(NodeId peer, std::vector<platform::Endpoint> at);
  // `vm` as the scenario calls it.
  void begins(const std::string& vm, const migration::Request& request);
  void goes_on(const migration::Progress& progress);
  // What was said of it. None: it was over before its path had been seen.
  std::optional<reports::Foretold> ended(const migration::Report& report);
  // It ended without one.
  void forget(const VmId& vm) { moving_.erase(vm); }

 private:
  struct Moving {
    migration::Request request;
    node::GuestSeen guest;
    TimePoint began{};
    std::optional<reports::Foretold> said = {};
    bool is_sending = true;
  };
  void look_at_paths();
  void foretell(Moving& moving);

  platform::Platform& platform_;
  migration::Agent& agent_;
  const model::GuestHost& guests_;
  node::Foresight knows_;
  std::shared_ptr<ForeignForecaster> foreign_;
  std::map<VmId, Moving> moving_;
};

}  // namespace dwcp::scenarios
