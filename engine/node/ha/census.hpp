// What the hypervisors of the other hosts run, asked for at one time.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "engine/base/units.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

class Others;

struct RemoteCopy {
  NodeId host;
  bool running = true;  // otherwise paused
};

struct Census {
  std::set<NodeId> answered;
  std::map<std::string, std::vector<RemoteCopy>> copies;  // by UUID; without quarantined copies
  std::set<std::string> defined;                          // UUIDs, in any state
};

// Every answer is from a look at the hypervisor after this call began. A host whose agent or hypervisor does not
// respond is left out.
Task<Census> take_census(platform::Platform& platform, Others& others, std::vector<std::string> hosts);

}  // namespace dwcp::node
