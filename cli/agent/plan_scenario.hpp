// A live cluster and a plan for it as a scenario, so that it can be tried before it is done.
#pragma once

#include <map>
#include <string>

#include "engine/api/messages/cluster.hpp"
#include "engine/api/messages/rollouts.hpp"

namespace dwcp::cli {

struct LiveCluster {
  api::v1::State state = {};
  node::Plan plan = {};
  std::vector<api::v1::Rule> rules = {};
  std::map<std::string, api::v1::Forecast> forecasts = {};  // of the guests that go, by UUID
  double within_s = 0;                                      // the plan's deadline, since its beginning; 0: none
  std::optional<api::v1::RolloutRequest> rollout = {};      // runs instead of the plan, which has its moves
};

// A file that `dwcp run` takes. What is not known is assumed, and said in a comment.
std::string scenario_of(const LiveCluster& live);
// The `content` of a VM with this share of zero pages, whose memory compresses to this share of its size.
std::string scenario_content(double zero, double compressed);

}  // namespace dwcp::cli
