#include "engine/node/cache/host_cache.hpp"

#include <algorithm>

#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/host/local_host.hpp"

namespace dwcp::node {
namespace {

// A sender must not choose whose blocks it can look up.
std::string cache_domain_of(LocalHost& node, const NodeId& host) {
  if (const auto site = edge_site_of(node, host.text);
      site && site != edge_site_of(node, node.config().agent.node.text))
    return "site:" + *site;
  const std::optional<RegistryConfig>& registry = node.config().registry;
  if (!registry) return "cluster";
  if (!registry->parties) {
    // A stranger may be an edge host that this host has not heard of yet.
    const bool is_member =
        host == node.config().agent.node || std::ranges::contains(node.neighbours().names(), host.text);
    return is_member ? "cluster" : "host:" + host.text;
  }
  for (const acp::Elector& voter : registry->parties->voters())
    if (voter.host == host) return "domain:" + voter.domain;
  for (const auto& [domain, hosts] : registry->groups)
    if (std::ranges::contains(hosts, host.text)) return "domain:" + domain;
  return "host:" + host.text;
}

}  // namespace

void attach_cache(LocalHost& node, Bytes capacity) {
  auto* const host = dynamic_cast<cache::Caching*>(&node.hypervisor());
  if (host == nullptr) return;
  host->attach_cache(std::make_shared<cache::Service>(node.platform(), *host, capacity,
                                                      std::bind_front(cache_domain_of, std::ref(node))));
}

void start_cache(LocalHost& node, platform::Scope& scope) {
  if (const auto service = cache_of(node); service && service->is_enabled()) scope.spawn(service->run());
}

std::shared_ptr<cache::Service> cache_of(LocalHost& node) {
  const auto* const host = dynamic_cast<cache::Caching*>(&node.hypervisor());
  return host != nullptr ? host->cache_service() : nullptr;
}

}  // namespace dwcp::node
