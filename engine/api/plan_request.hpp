// Parses the body of POST /v1/plans.
#pragma once

#include "engine/node/view/cluster_state.hpp"

namespace dwcp::api {

struct PlanRequest {
  node::PlanWish wish;
  std::optional<Duration> within;
};

// Throws Error(bad_value) with the field and its value.
PlanRequest parse_plan_request(const std::string& body);

}  // namespace dwcp::api
