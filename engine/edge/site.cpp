#include "engine/edge/site.hpp"

#include <algorithm>

#include "engine/edge/link.hpp"
#include "engine/edge/tunnel.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::edge {

void set_revocations(Roster& roster, const security::Revocations& revoked) {
  roster.revoked_serials.assign(revoked.serials.begin(), revoked.serials.end());
  roster.revoked_names.clear();
  for (const auto& [name, until] : revoked.names) roster.revoked_names.push_back({name, until});
}

Task<void> Site::load() {
  state_ = co_await file_.load();
  // The host may have joined another site with its old state directory.
  std::erase_if(state_.roster.peers, [this](const EdgeHost& peer) { return peer.site != name(); });
  apply_revocations();
}

void Site::apply_revocations() {
  Roster& roster = state_.roster;
  security::CredentialStore& store = *config_.self->credentials;
  security::Revocations revoked;
  revoked.serials.insert(roster.revoked_serials.begin(), roster.revoked_serials.end());
  for (const RevokedName& entry : roster.revoked_names) revoked.names[entry.name] = entry.until;
  store.revoke(revoked);
  set_revocations(roster, store.revocations());
  std::erase_if(roster.peers, [&](const EdgeHost& peer) {
    return store.is_revoked({peer.name, peer.serial, peer.issued});
  });
}

// A gateway may not have heard from a peer yet, so only a revocation removes one.
Task<void> Site::update(Roster roster) {
  std::erase_if(roster.peers, [this](const EdgeHost& peer) {
    return peer.name == config_.self->identity.node.text || peer.lan.empty();
  });
  for (const EdgeHost& known : state_.roster.peers)
    if (!std::ranges::contains(roster.peers, known.name, &EdgeHost::name)) roster.peers.push_back(known);
  std::ranges::sort(roster.peers, {}, &EdgeHost::name);
  std::ranges::sort(roster.core, {}, &CoreHost::name);
  roster.rotation = {};  // a stored announcement could bring a retired CA back
  state_.roster = std::move(roster);
  apply_revocations();
  return save();
}

Task<void> Site::add_partner(const std::string& host) {
  std::erase(state_.partners, host);
  if (state_.partners.size() >= partners_max) state_.partners.erase(state_.partners.begin());
  state_.partners.push_back(host);
  return save();
}

std::vector<std::string> Site::peers() const {
  std::vector<std::string> names;
  std::ranges::transform(state_.roster.peers, std::back_inserter(names), &EdgeHost::name);
  return names;
}

bool Site::is_peer(const std::string& host) const {
  return std::ranges::contains(state_.roster.peers, host, &EdgeHost::name);
}

bool Site::is_core(const std::string& host) const {
  return config_.seeds.contains(host) || std::ranges::contains(state_.roster.core, host, &CoreHost::name);
}

// Rendezvous hashing spreads the edge hosts evenly, and moves few of them when a gateway is added.
std::vector<std::string> Site::core_hosts(bool gateways_only) const {
  std::vector<std::string> hosts;
  for (const CoreHost& host : state_.roster.core)
    if (host.gateway && hosts.size() < gateways_max) hosts.push_back(host.name);
  std::ranges::sort(hosts, {}, [this](const std::string& host) {
    return security::sha256(config_.self->identity.node.text + "/" + host);
  });
  const auto add = [&](const std::string& host) {
    if (!std::ranges::contains(hosts, host)) hosts.push_back(host);
  };
  for (const auto& [host, addresses] : config_.seeds) add(host);
  if (!gateways_only) std::ranges::for_each(state_.roster.core, add, &CoreHost::name);
  return hosts;
}

std::vector<Endpoint> Site::paths(const std::string& host) const {
  const Roster& roster = state_.roster;
  if (const auto peer = std::ranges::find(roster.peers, host, &EdgeHost::name); peer != roster.peers.end())
    return endpoints_of(peer->lan);
  if (const auto core = std::ranges::find(roster.core, host, &CoreHost::name); core != roster.core.end())
    return endpoints_of(core->addresses);
  if (std::ranges::contains(state_.partners, host)) return {tunnel_address(host)};
  return {};
}

}  // namespace dwcp::edge
