// A rule for guests (engine/itp/rule_words.hpp) as a cluster knows it.
#pragma once

#include <string>
#include <vector>

#include "engine/acp/core/registry.hpp"

namespace dwcp::node {

struct GuestRule {
  unsigned id = 0;  // by which it is taken back
  std::string text;
  friend bool operator==(const GuestRule&, const GuestRule&) = default;
};
using GuestRules = std::vector<GuestRule>;

// All that the cluster has, by their numbers.
GuestRules rules_in(const acp::Registry& registry);

}  // namespace dwcp::node
