// A node's content cache.
#pragma once

#include "engine/cache/service.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {

class LocalHost;

// Does nothing if the hypervisor has no disks, as on a witness.
void attach_cache(LocalHost& node, Bytes capacity);
void start_cache(LocalHost& node, platform::Scope& scope);
// Null if none is attached.
std::shared_ptr<cache::Service> cache_of(LocalHost& node);

}  // namespace dwcp::node
