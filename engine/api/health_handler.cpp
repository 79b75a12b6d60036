// GET /v1/health: each host's findings about itself, and this host's about the cluster.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/remedies.hpp"
#include "engine/node/archives/uploads.hpp"
#include "engine/node/health/cluster_health.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/rollout/commands.hpp"

namespace dwcp::api {
namespace {

void add_findings(v1::Health& health, const node::Findings& findings) {
  for (const node::Finding& finding : findings)
    health.findings.push_back({node::Finding::check_names.at(static_cast<std::size_t>(finding.check)), finding.severity,
                               finding.host, finding.message, finding.remedy, operation_for(finding.operation)});
}

Task<void> add_health_of(Service& service, std::string host, v1::Health& health) {
  try {
    v1::Health theirs = co_await ask_host(service.peers, host, v1::get_health().here());
    if (!theirs.ca_hosts.empty()) health.ca_hosts.push_back(host);
    for (v1::Finding& finding : theirs.findings)
      if (finding.host == host) health.findings.push_back(std::move(finding));
  } catch (const Error& error) {
    add_findings(health, {{node::Finding::Check::hosts, node::Finding::Severity::warning,
                           "the host does not report its health: " + error.detail(),
                           "upgrade its agent, or run 'dwcp doctor --here' on it", host}});
  }
}

Task<void> add_cluster_health(Service& service, v1::Health& health) {
  node::Node& node = service.cluster.node();
  co_await service.cluster.recheck();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  add_findings(health, node::check_cluster(node, *state));
  add_findings(health, node::check_redundancy(node, *state));
  add_findings(health, node::check_upgrades(node, *state));
  std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
    for (const node::ClusterHost& host : *state->hosts)
      if (host.presence == node::Presence::alive && host.name != service.cluster.name() && !node::is_edge(host))
        scope.spawn(add_health_of(service, host.name, health));
    co_return;
  };
  co_await platform::in_scope(node.platform(), std::move(ask_all));
  if (service.certificates && health.ca_hosts.empty() && !node::edge_site_of(node, service.cluster.name()))
    add_findings(health,
                 {{node::Finding::Check::certificate, node::Finding::Severity::warning,
                   "no reachable host has the CA's key, so dwcp renews no certificates",
                   "unless you renew them yourself, restore security.authority on a host or run 'dwcp pki rotate'"}});
}

}  // namespace

Task<node::Findings> local_findings(Service& service) {
  const node::ClusterStatePtr here = co_await service.cluster.here();
  node::Findings findings = co_await service.health.check(here);
  if (node::Node& node = service.cluster.node(); node.has_registry())
    std::ranges::move(node.replication().archives().findings(), std::back_inserter(findings));
  if (service.certificates) std::ranges::move(service.certificates->findings(), std::back_inserter(findings));
  co_return findings;
}

namespace {

Task<Response> get_health(Service& service, CallTo<v1::get_health> call) {
  const node::Findings own = co_await local_findings(service);
  v1::Health health;
  add_findings(health, own);
  if (service.certificates && service.certificates->has_ca_key()) health.ca_hosts.push_back(service.cluster.name());
  if (!call.here) co_await add_cluster_health(service, health);
  std::ranges::stable_sort(health.findings, {}, [](const v1::Finding& one) {
    return std::pair(one.severity != v1::Severity::error, one.host);
  });
  health.healthy = health.findings.empty() || health.findings.front().severity != v1::Severity::error;
  co_return call.reply(health);
}

}  // namespace

std::vector<Route> health_routes() { return {route<get_health>()}; }

}  // namespace dwcp::api
