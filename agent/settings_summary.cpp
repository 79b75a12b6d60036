// What `dwcp agent --check` prints.
#include "agent/settings.hpp"

namespace dwcp::agent {
namespace {

std::string joined(const std::vector<platform::Endpoint>& endpoints) {
  std::string text;
  for (const platform::Endpoint& endpoint : endpoints) text += (text.empty() ? "" : ", ") + to_string(endpoint);
  return text;
}

}  // namespace

std::string describe(const Settings& s) {
  std::string text = "node     " + s.node.agent.node.text + ", cluster " + s.node.agent.cluster + "\n";
  text += "listen   " + joined(s.node.agent.listen) + "\n";
  for (const auto& [name, endpoints] : s.node.peers)
    text += "peer     " + name + (endpoints.empty() ? ", currently unresolved" : " at " + joined(endpoints)) + "\n";
  if (const auto& store = s.node.agent.credentials)
    text += "identity " + security::to_uri(store->current()->name()) + " from " +
            s.credential_files->certificate.string() + "\n";
  else
    text += "identity none: plain text\n";
  if (const auto& from = s.node.agent.offers_from) {
    std::string names;
    for (const NodeId& node : *from) names += (names.empty() ? "" : ", ") + node.text;
    text += "guests   from " + (names.empty() ? "nobody" : names + " only") +
            (s.node.named_peers_only ? "; to peers only" : "") + "\n";
  }
  if (const auto& registry = s.node.registry; registry && registry->fence) {
    text += "fence    after losing quorum for " + to_string(registry->lease) +
            ", this host powers off only its protected guests\n";
    if (registry->fence->switch_off)
      text += "fence    " + registry->fence->program + " powers off hosts that are unreachable for " +
              to_string(registry->fence->after) + "\n";
    if (const auto& watchdog = registry->watchdog)
      text += "fence    the watchdog resets this host " + to_string(watchdog->counts) +
              " later if the guests cannot be powered off, or if this agent is killed and not restarted by then\n";
  }
  text += "state    " + s.state.string() + "\ncontrol  " + s.socket.string() + "\n";
  return text;
}

}  // namespace dwcp::agent
