// Where a node is when a connection to it begins: hosts move, and names get other addresses, while an agent lives and
// while a hand-over is open.
#pragma once

#include <vector>

#include "engine/migration/agent.hpp"

namespace dwcp::migration {

// What `find` says, or else what is `known`. Throws Error(unreachable) when that is nothing.
Task<std::vector<platform::Endpoint>> paths_to(platform::Platform& platform, FindPeer find, NodeId peer,
                                               std::vector<platform::Endpoint> known);

}  // namespace dwcp::migration
