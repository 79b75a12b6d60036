// The cluster's rules for guests, kept in its registry: the same for all hosts, and there as long as the cluster is.
#pragma once

#include "engine/node/assembly/node.hpp"
#include "engine/node/state/guest_rules.hpp"

namespace dwcp::node {

class RuleBook {
 public:
  static constexpr unsigned rules_max = 256;

  // The node outlives it.
  explicit RuleBook(Node& node) : node_(node) {}

  // None without a registry. Without a majority, what was known last: nothing moves then.
  Task<GuestRules> rules();
  // Both throw Error: refused without a registry, bad_value, not_found, out_of_budget, timed_out without a majority.
  Task<GuestRule> add(std::string text);
  Task<GuestRule> take_back(unsigned id);

 private:
  Task<void> set(unsigned id, std::string text);

  Node& node_;
};

}  // namespace dwcp::node
