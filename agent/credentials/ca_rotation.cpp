#include "agent/credentials/ca_rotation.hpp"

#include "engine/node/assembly/registry.hpp"
#include "engine/security/authority.hpp"

namespace dwcp::agent {
namespace {

constexpr const char *ca_setting = "pki/ca", *stage_prefix = "pki/hosts/";
constexpr const char *trust_line = "1 trust\n", *retire_line = "1 retire\n";

}  // namespace

// Among several trust domains any host could write the setting.
CaRotation::CaRotation(node::Node& node) : node_(node) {
  if (!node.has_registry() || node.registry().is_byzantine()) return;
  const std::string text = node.registry().text(ca_setting);
  retiring_ = text.starts_with(retire_line);
  if (!retiring_ && !text.starts_with(trust_line)) return;
  const std::string pem = text.substr(text.find('\n') + 1);
  if (const auto facts = security::describe(pem)) {
    ca_ = pem;
    fingerprint_ = facts->fingerprint;
  }
}

CaRotation::Stage CaRotation::stage_of(const std::string& host) const {
  const std::string text = node_.registry().text(stage_prefix + host);
  return !text.empty() && text.substr(1) == fingerprint_ ? static_cast<Stage>(text.front()) : Stage::none;
}

std::vector<std::string> CaRotation::hosts_before(Stage stage) const {
  const std::vector<std::string> peers = node_.neighbours().names();
  std::set<std::string> hosts(peers.begin(), peers.end());
  for (const NodeId& member : node_.registry().members().guest_hosts()) hosts.insert(member.text);
  hosts.insert(node_.config().agent.node.text);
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
  return node_.registry().put(stage_prefix + node_.config().agent.node.text, static_cast<char>(stage) + fingerprint_);
}

}  // namespace dwcp::agent
