// Which host is to start each guest that runs nowhere: engine/itp's choice, from what the registry has of guests, hosts
// and rules. All hosts know the same, and come to the same. Pure.
#pragma once

#include <map>
#include <string>

#include "engine/node/ha/host_book.hpp"
#include "engine/node/ha/restart_book.hpp"

namespace dwcp::node {

struct PlannedStart {
  NodeId host = {};      // empty: none takes the guest
  std::string why = {};  // then: what stands in the way
};
using StartPlan = std::map<std::string, PlannedStart, std::less<>>;  // by guest

// Whether a guest runs nowhere although it is to run: its host is confirmed dead, or could not start it.
bool is_homeless(const acp::Registry& known, const RestartBook& book, const acp::Guest& guest);

// Precondition, here and below: both books have read `known`. No host says anything of itself: nothing is planned.
StartPlan plan_starts(const acp::Registry& known, const RestartBook& book, const HostBook& hosts);

// The rule that the guest would break on `host`, or breaks there, beside guests that run or came to their hosts before
// it; empty: none.
std::string rule_against(const acp::Registry& known, const RestartBook& book, const HostBook& hosts,
                         const std::string& guest, const NodeId& host);

}  // namespace dwcp::node
