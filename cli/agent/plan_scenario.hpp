// A live cluster and a plan for it as a scenario, so that it can be tried before it is done.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

namespace dwcp::cli {

struct LiveCluster {
  nlohmann::ordered_json state, plan, rules;                     // as the API has them: /v1/state, a plan, /v1/rules
  std::map<std::string, nlohmann::ordered_json> forecasts = {};  // of the guests that go, by UUID
  double within_s = 0;                                           // the plan's deadline, since its beginning; 0: none
};

// A file that `dwcp run` takes. What is not known is assumed, and said in a comment.
std::string scenario_of(const LiveCluster& live);
// The `content` of a VM with this share of zero pages, whose memory compresses to this share of its size.
std::string scenario_content(double zero, double compressed);

}  // namespace dwcp::cli
