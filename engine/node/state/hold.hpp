// One reason for which a host is in maintenance mode.
#pragma once

#include <string>

namespace dwcp::node {

struct Hold {
  static constexpr const char *by_operator = "operator", *by_rollout = "rollout";
  static constexpr const char* by_hook = "hook";        // a rollout's, which the host itself records
  static constexpr const char* by_unknown = "unknown";  // from an agent without holds; any release ends it
  static constexpr std::string_view plan_prefix = "plan ";

  std::string owner = by_operator;  // one of the above, or plan_prefix and a plan's ID
  std::string asked_by = {}, reason = {};

  // "rollout (alice: kernel update)"
  std::string text() const {
    const std::string details = asked_by + (asked_by.empty() || reason.empty() ? "" : ": ") + reason;
    return details.empty() ? owner : owner + " (" + details + ")";
  }
  friend bool operator==(const Hold&, const Hold&) = default;
};

}  // namespace dwcp::node
