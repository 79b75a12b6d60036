// How long a plan's migrations take together. They start as an agent would start them, share links and cores, and each
// advances at the pace that its forecast gives for its present share.
#pragma once

#include "engine/itp/plan.hpp"
#include "engine/pba/migration_forecast.hpp"
#include "scenarios/format/paths.hpp"

namespace dwcp::capacity {

struct DrainTime {
  Duration time{0};
  std::string limit = {};    // what accounts for most of it: "port", "uplink", "link", "CPU", "latency" or "dirty rate"
  std::string where = {};    // the link or host
  std::string problem = {};  // why it would not complete; empty: it would
};

class DrainEstimator {
 public:
  using Quantile = Duration pba::Range<Duration>::*;

  // The scenario outlives this object. `at_once`: migrations from one host.
  DrainEstimator(const scenarios::Scenario& scenario, const scenarios::MigrationKeys& keys, unsigned at_once)
      : scenario_(scenario), keys_(keys), at_once_(at_once) {}

  // The fleet's names are the scenario's.
  DrainTime estimate(const itp::Fleet& fleet, const itp::FleetPlan& plan,
                     Quantile quantile = &pba::Range<Duration>::likely);
  // Empty: there is no route.
  const std::vector<std::size_t>& links_between(const std::string& from, const std::string& to);

 private:
  class Run;

  const scenarios::Scenario& scenario_;
  const scenarios::MigrationKeys keys_;
  const unsigned at_once_;
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> routes_;
};

}  // namespace dwcp::capacity
