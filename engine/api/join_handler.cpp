// How a host becomes a member.
#include <algorithm>

#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/messages/security.hpp"

namespace dwcp::api {

namespace {

// Two hosts of one name would each take the other's guests for its own.
Task<Response> post_join(Service& service, CallTo<v1::join_cluster> call) {
  if (call.caller.invitation.empty())
    throw Error(
        ErrorKind::not_permitted,
        "joining needs an invitation: run 'dwcp cluster invite' here, and pass its token to 'dwcp cluster join'");
  if (!service.admit) throw Error(ErrorKind::not_enabled, "this host does not accept join requests");
  const Newcomer who{call.body.node, call.body.request, call.body.addresses, call.caller.invitation, call.body.edge};
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const auto known = std::ranges::find(*state->hosts, who.node, &node::ClusterHost::name);
  if (who.edge) check_new_edge(service, *state, who.node);
  if ((known != state->hosts->end() && known->presence != node::Presence::dead) ||
      is_managed_edge(service.cluster.node(), who.node))
    throw Error(Errc::already_exists,
                "the cluster already has a host '" + who.node + "'; choose another name with --node");
  const Admitted admitted = service.admit(who);
  if (who.edge) co_await enroll_edge(service, admitted.certificate);
  const node::NodeConfig& config = service.cluster.node().config();
  service.cluster.node().platform().record("api.host_joined", {{"node", who.node}, {"from", call.caller.from}});
  co_return call.reply(
      {config.agent.cluster, who.node, config.agent.node.text, admitted.certificate, admitted.authorities});
}

}  // namespace

std::vector<Route> join_routes() { return {route<post_join>()}; }

}  // namespace dwcp::api
