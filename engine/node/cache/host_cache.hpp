// A node's content cache.
#pragma once

#include "engine/cache/service.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class Node;

// Does nothing if the hypervisor has no disks, as on a witness.
void attach_cache(Node& node, Bytes capacity);
void start_cache(Node& node, platform::Scope& scope);
// Null if none is attached.
std::shared_ptr<cache::Service> cache_of(Node& node);

}  // namespace dwcp::node
