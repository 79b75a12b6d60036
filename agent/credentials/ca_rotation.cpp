#include "agent/credentials/ca_rotation.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/security/authority.hpp"

namespace dwcp::agent {
namespace {

constexpr const char *ca_setting = "pki/ca", *stage_prefix = "pki/hosts/";
constexpr const char *trust_line = "1 trust\n", *retire_line = "1 retire\n";

std::string reported_stage(node::Node& node, const std::string& host) {
  if (const edge::Uplink* uplink = edge::uplink_of(node.platform())) return uplink->rotation_stage();
  if (const edge::Gateway* gateway = edge::gateway_of(node.platform()))
    if (const auto* entry = gateway->directory().find(host)) return entry->record.report.rotation_stage;
  return node.registry().text(stage_prefix + host);
}

}  // namespace

// Among several trust domains any host could write the setting.
std::string CaRotation::announcement() const {
  if (const edge::Uplink* uplink = edge::uplink_of(node_.platform())) return uplink->rotation().announcement;
  return node_.has_registry() && !node_.registry().is_byzantine() ? node_.registry().text(ca_setting) : "";
}

CaRotation::CaRotation(node::Node& node) : node_(node) {
  const std::string text = announcement();
  retiring_ = text.starts_with(retire_line);
  if (!retiring_ && !text.starts_with(trust_line)) return;
  const std::string pem = text.substr(text.find('\n') + 1);
  if (const auto facts = security::describe(pem)) {
    ca_ = pem;
    fingerprint_ = facts->fingerprint;
  }
}

CaRotation::Stage CaRotation::stage_of(const std::string& host) const {
  const std::string text = reported_stage(node_, host);
  return !text.empty() && text.substr(1) == fingerprint_ ? static_cast<Stage>(text.front()) : Stage::none;
}

std::vector<std::string> CaRotation::hosts_before(Stage stage) const {
  if (const edge::Uplink* uplink = edge::uplink_of(node_.platform())) {
    const std::string& self = node_.config().agent.node.text;
    if (stage_of(self) < stage) return {self};
    return uplink->rotation().trusted_everywhere ? std::vector<std::string>() : std::vector<std::string>{"other sites"};
  }
  const std::vector<std::string> peers = node_.neighbours().names();
  std::set<std::string> hosts(peers.begin(), peers.end());
  for (const NodeId& member : node_.registry().members().guest_hosts()) hosts.insert(member.text);
  hosts.insert(node_.config().agent.node.text);
  // An edge host that missed the new CA could never connect again.
  if (const edge::Gateway* gateway = edge::gateway_of(node_.platform()))
    for (const auto& [name, entry] : gateway->directory().entries()) hosts.insert(name);
  std::erase_if(hosts, [&](const std::string& host) { return stage_of(host) >= stage; });
  return {hosts.begin(), hosts.end()};
}

api::RotationStatus CaRotation::status() const {
  if (ca_.empty()) return {};
  if (retiring_) return {hosts_before(Stage::retired).empty() ? "done" : "retiring", hosts_before(Stage::retired)};
  if (!hosts_before(Stage::trusted).empty()) return {"trusting", hosts_before(Stage::trusted)};
  return {hosts_before(Stage::reissued).empty() ? "reissued" : "reissuing", hosts_before(Stage::reissued)};
}

Task<void> CaRotation::announce(std::string ca, bool retire) {
  return node_.registry().put(ca_setting, (retire ? retire_line : trust_line) + std::move(ca));
}

Task<void> CaRotation::report(Stage stage) {
  const std::string text = static_cast<char>(stage) + fingerprint_;
  if (edge::Uplink* uplink = edge::uplink_of(node_.platform())) co_return uplink->report_rotation(text);
  const std::string key = stage_prefix + node_.config().agent.node.text;
  co_await node_.registry().put(key, text);
}

}  // namespace dwcp::agent
