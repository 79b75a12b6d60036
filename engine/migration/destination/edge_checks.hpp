// An edge host of another site may offer a guest that the core has ordered here, and resolve its own hand-overs.
#pragma once

#include "engine/amst/edge_gate.hpp"
#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

// Throws Error(refused) for anything else, and reveals nothing about this host's guests. Other peers always pass.
inline void check_edge_message(Agent::State& agent, const amst::PeerInfo& peer, const Message& message) {
  if (!amst::is_foreign_edge(agent.platform, peer) || std::holds_alternative<Abort>(message)) return;
  if (const auto* commit = std::get_if<Commit>(&message);
      commit && agent.ledger->find_incoming(commit->vm, commit->epoch, peer.node))
    return;
  if (const auto* offer = std::get_if<Offer>(&message);
      offer && offer->version < version_by_cluster &&
      amst::edge_gate(agent.platform)->has_permit(peer.node, offer->vm, offer->guest.guest.uuid))
    return;
  throw Error(Errc::refused, "edge host '" + peer.node.text +
                                 "' cannot order a migration out of its site; send the request to a core host");
}

}  // namespace dwcp::migration
