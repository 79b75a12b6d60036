#include "agent/edge_role.hpp"

#include "agent/credentials/ca_rotation.hpp"
#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/security/edge_certificate.hpp"

namespace dwcp::agent {
namespace {

// Without a quorum, this host's announcement may be outdated.
edge::Rotation rotation_for_edge(node::Node& node) {
  const CaRotation rotation(node);
  if (rotation.ca().empty() || !node.registry().arbiter().can_decide()) return {};
  return {rotation.announcement(), rotation.hosts_before(CaRotation::Stage::trusted).empty()};
}

// Role and site come from the old certificate, never from the request.
std::string reissue_for_edge(api::CertificateService& certificates, const std::string& pem) {
  const auto old = security::read_edge_certificate(pem);
  if (!old) throw Error(Errc::untrusted, "the edge certificate names no site");
  return certificates.reissue(pem, security::Role::edge, {security::site_uri(old->site)});
}

}  // namespace

void configure_edge(const AgentFile& file, Settings& settings, const System& system, const ReportProblem& problem) {
  constexpr BitRate relay_rate_min{100'000};
  settings.edge.gateway = file.edge.gateway;
  settings.edge.relay_rate = file.edge.relay_rate;
  if (file.edge.relay_rate < relay_rate_min)
    problem("/edge/relay_rate",
            "edge.relay_rate: " + to_string(file.edge.relay_rate) + "; expected at least " + to_string(relay_rate_min));
  node::NodeConfig& node = settings.node;
  if (!node.agent.credentials || security::role_of(*node.agent.credentials->current()) != security::Role::edge) return;
  const auto pem = system.read(settings.credential_files->certificate);
  const auto certificate = security::read_edge_certificate(pem ? *pem : "");
  if (!certificate)
    return problem("/security",
                   "security: the edge certificate names no site; get one with 'dwcp cluster join --edge'");
  if (node.registry) problem("/registry", "registry: an edge host has none; remove the section");
  if (node.peers.empty()) problem("/peers", "peers: an edge host needs at least one core host here");
  if (file.security.named_peers_only)
    problem("/security", "security.named_peers_only: an edge host learns its peers from the core; use offers_from");
  if (!node.place.site.empty() && node.place.site != certificate->site)
    problem("/place/site", "place.site: '" + node.place.site + "', but the certificate is for '" + certificate->site +
                               "'; remove the key");
  settings.edge.site = node.place.site = certificate->site;
  settings.edge.seeds = std::exchange(node.peers, {});
  node.discovery = false;
}

edge::Config edge_config(const Settings& settings) {
  const node::NodeConfig& node = settings.node;
  const migration::AgentConfig& agent = node.agent;
  edge::Config config = settings.edge;
  // Only a registry of one trust domain can revoke a host.
  const bool can_be_core = node.registry && !node.registry->parties;
  if (!settings.credential_files || (config.site.empty() && !can_be_core)) return config;
  security::TlsOptions tls = agent.tls;
  tls.http = true;
  config.self = std::make_shared<const amst::Self>(amst::Identity(agent.node, agent.cluster), agent.credentials, tls);
  config.streams.congestion = agent.session.congestion;
  config.streams.dscp = agent.session.dscp;
  config.resolve = agent.find_peer;
  if (config.addresses.empty()) config.addresses = agent.listen;
  return config;
}

Task<void> start_edge_role(node::Node& node, api::CertificateService& certificates, platform::Scope& scope) {
  if (edge::Uplink* uplink = edge::uplink_of(node.platform())) {
    co_await uplink->site().load();
    scope.spawn(uplink->run());
  } else if (edge::Gateway* gateway = edge::gateway_of(node.platform())) {
    co_await gateway->load();
    scope.spawn(
        gateway->run({[&node] { return node.neighbours().names(); },
                      [&node](const std::string& host) { return node.neighbours().control_paths(host); },
                      [&node] { return rotation_for_edge(node); },
                      [&certificates](const std::string& pem) { return reissue_for_edge(certificates, pem); }}));
  }
}

}  // namespace dwcp::agent
