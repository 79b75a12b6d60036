// How a host becomes a member.
#include <algorithm>

#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"

namespace dwcp::api {
namespace {

constexpr std::size_t addresses_max = 16;

Newcomer newcomer_in(const std::string& body) {
  const Json json = Json::parse(body, nullptr, false);
  if (!json.is_object()) throw Error(Errc::bad_value, "expected a JSON object");
  for (const auto& [key, value] : json.items()) {
    if (key == "edge" && value.is_boolean()) continue;
    const bool right = key == "node" || key == "request"
                           ? value.is_string()
                           : key == "addresses" && value.is_array() && value.size() <= addresses_max &&
                                 std::ranges::all_of(value, [](const Json& one) { return one.is_string(); });
    if (!right)
      throw Error(
          Errc::bad_value,
          "'" + key +
              "' is unknown or invalid; expected the strings node and request, and a list of at most 16 addresses");
  }
  Newcomer who;
  who.node = json.value("node", std::string());
  who.request = json.value("request", std::string());
  who.addresses = json.value("addresses", std::vector<std::string>());
  who.edge = json.value("edge", false);
  constexpr std::size_t name_max = 255;
  if (who.node.empty() || who.node.size() > name_max)
    throw Error(Errc::bad_value, "'node' has " + std::to_string(who.node.size()) + " bytes; expected 1 to 255");
  return who;
}

}  // namespace

// Two hosts of one name would each take the other's guests for its own.
Task<Response> post_join(Service& service, const Call& call) {
  if (call.caller.invitation.empty())
    throw Error(
        Errc::refused,
        "joining needs an invitation: run 'dwcp cluster invite' here, and pass its token to 'dwcp cluster join'");
  if (!service.admit) throw Error(Errc::refused, "this host does not accept join requests");
  Newcomer who = newcomer_in(call.request.body);
  who.invitation = call.caller.invitation;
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
  co_return text_response(to_text({{"cluster", config.agent.cluster},
                                   {"node", who.node},
                                   {"host", config.agent.node.text},
                                   {"certificate", admitted.certificate},
                                   {"authorities", admitted.authorities}}),
                          201);
}

}  // namespace dwcp::api
