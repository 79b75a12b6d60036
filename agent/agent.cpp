#include "agent/agent.hpp"

#include "agent/edge_role.hpp"
#include "agent/membership/invitations.hpp"
#include "engine/edge/network.hpp"

namespace dwcp::agent {
namespace {

// A host with an invitation may complete a TLS handshake without a certificate, in order to join.
node::NodeConfig with_invitations(const Settings& settings, System& system) {
  node::NodeConfig config = settings.node;
  config.agent.tls.invited = [invitations = Invitations(settings.state, system), &system](std::string_view id) {
    return invitations.find(id, system.wall_time());
  };
  return config;
}

}  // namespace

Agent::Agent(platform::Platform& platform, migration::Hypervisor& hypervisor, const Settings& settings, System& system)
    : network_(edge::Network::create(platform, edge_config(settings))),
      node_(*network_, hypervisor, with_invitations(settings, system)),
      services_(node_, settings, system) {}

}  // namespace dwcp::agent
