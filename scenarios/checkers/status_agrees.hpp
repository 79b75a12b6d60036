// An agent's status agrees with the world.
#pragma once

#include <map>
#include <string>

namespace dwcp::scenarios {

struct ClusterStatus {
  struct Guest {
    std::string host;  // empty: it runs nowhere
    bool is_protected = false;
  };
  std::map<std::string, bool> alive;    // by host
  std::map<std::string, Guest> guests;  // by VM
};

// Returns the first difference, or an empty string. Hosts and guests that `actual` lacks are not compared, and neither
// is the last known state of a host that is down.
std::string status_difference(const ClusterStatus& reported, const ClusterStatus& actual);

}  // namespace dwcp::scenarios
