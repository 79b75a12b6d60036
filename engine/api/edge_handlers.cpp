// The routes below /v1/edge, and what other routes do differently for edge hosts.
#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/messages/security.hpp"
#include "engine/api/problem.hpp"
#include "engine/api/server.hpp"
#include "engine/api/transport_channel.hpp"
#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/security/edge_certificate.hpp"

namespace dwcp::api {
namespace {

edge::Gateway& required_gateway(Service& service) {
  if (edge::Gateway* gateway = edge::gateway_of(service.cluster.node().platform())) return *gateway;
  throw Error(ErrorKind::not_enabled,
              "edge hosts need a cluster with certificates, a registry and a single trust domain");
}

bool is_of_own_site(platform::Platform& platform, const Caller& caller) {
  edge::Uplink* uplink = edge::uplink_of(platform);
  if (uplink == nullptr) return false;
  const auto certificate = security::read_edge_certificate(caller.certificate);
  return certificate && certificate->site == uplink->site().name();
}

Task<void> refuse_edge_request(ByteChannel& channel) {
  const Response refusal = api::problem(403, "an edge host may use the API only within its own site");
  const std::string text = head_of(refusal, false) + *refusal.body;
  const platform::WriteBuffers bytes(asio::buffer(text));
  co_await channel.write(bytes);
  channel.end();
  // Closing with unread input would discard the response.
  ByteVector ignored(KiB(4).value);
  for (std::size_t count = 1; count > 0;) count = co_await channel.read_some(ignored);
}

Task<void> route_connection(std::shared_ptr<Server> server, std::shared_ptr<amst::Transport> transport) {
  platform::Platform& platform = server->cluster().node().platform();
  const auto channel = channel_over(transport);
  Caller caller = caller_at(*transport);
  if (caller.role == security::Role::edge && is_of_own_site(platform, caller)) caller.role = security::Role::host;
  std::string begun;
  edge::Gateway* gateway = edge::gateway_of(platform);
  if (gateway != nullptr && caller.invitation.empty() && !security::is_persons(*caller.role)) {
    ByteVector first(1);
    const std::size_t count =
        co_await platform::with_deadline(platform, Server::request_max, "a request", channel->read_some(first));
    if (count == 0) co_return;
    if (first.front() == edge::link_marker) {
      const auto link = std::make_shared<edge::Link>(platform, transport, security::Side::accepting);
      co_return co_await gateway->serve(link);
    }
    begun = as_text(first);
  }
  if (caller.role != security::Role::edge)
    co_return co_await server->serve(channel, std::move(caller), std::move(begun));
  platform.record("api.request_refused",
                  {{"from", caller.from}, {"by", caller.name}, {"reason", "it is an edge host"}});
  co_await platform::with_deadline(platform, std::chrono::seconds(1), "a refusal", refuse_edge_request(*channel));
}

v1::EdgeHost edge_host_message(const edge::Directory::Entry& entry, const node::ClusterState& state) {
  const edge::Record& record = entry.record;
  const bool connected = !entry.gateways.empty();
  const auto guests = std::ranges::equal_range(*state.guests, record.host.name, {}, &node::ClusterGuest::host);
  const bool has_left = !connected && !record.public_address.empty();
  return {record.host.name,
          record.host.site,
          connected,
          {entry.gateways.begin(), entry.gateways.end()},
          record.public_address,
          has_left ? std::optional<v1::Timestamp>(record.last_seen) : std::nullopt,
          guests.size()};
}

}  // namespace

Task<void> serve_connection(std::shared_ptr<Server> server, std::shared_ptr<amst::Transport> transport) {
  co_await edge::failure_of(route_connection(std::move(server), std::move(transport)));  // the client has gone
}

bool is_managed_edge(node::Node& node, const std::string& host) {
  const edge::Gateway* gateway = edge::gateway_of(node.platform());
  return gateway != nullptr && gateway->directory().find(host) != nullptr;
}

// An invitation without a site makes the name the site, and must not lead into an existing one.
void check_new_edge(Service& service, const node::ClusterState& state, const std::string& name) {
  const edge::Directory& directory = required_gateway(service).directory();
  const auto is_taken = [&](const node::ClusterHost& host) {
    return host.name == name || (host.figures && host.figures->place.site == name);
  };
  if (directory.find(name) != nullptr || !directory.hosts_of(name).empty() ||
      std::ranges::any_of(*state.hosts, is_taken))
    throw Error(Errc::already_exists,
                "the cluster already has a host or site '" + name + "'; choose another name with --node");
}

Task<void> enroll_edge(Service& service, std::string certificate) {
  return required_gateway(service).enroll(std::move(certificate));
}

Task<void> remove_edge(Service& service, std::string host) {
  co_await revoke_name(service, std::move(host));
  required_gateway(service).refresh();
}

namespace {

Task<Response> get_edge(Service& service, CallTo<v1::get_edge_status> call) {
  platform::Platform& platform = service.cluster.node().platform();
  v1::EdgeStatus status{"core", service.cluster.node().config().place.site};
  if (const edge::Uplink* uplink = edge::uplink_of(platform)) {
    status.role = "edge";
    for (const std::string& name : uplink->gateways()) status.gateways.push_back(name);
    if (uplink->gateways().empty()) status.uplink_error = uplink->last_failure();
  } else if (const edge::Gateway* gateway = edge::gateway_of(platform)) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    status.relayed = gateway->relayed();
    for (const auto& [name, entry] : gateway->directory().entries())
      status.hosts.push_back(edge_host_message(entry, *state));
  }
  co_return call.reply(status);
}

Task<Response> post_edge_permit(Service& service, CallTo<v1::create_edge_permit> call) {
  if (!is_host(call.caller) || security::read_edge_certificate(call.caller.certificate))
    throw Error(ErrorKind::not_permitted,
                "only core hosts issue permits; POST /v1/migrations on a core host does it for you");
  platform::Platform& platform = service.cluster.node().platform();
  if (edge::uplink_of(platform) == nullptr) required_gateway(service);
  const edge::Permit permit{call.body.from, call.body.to, call.body.guest, call.body.uuid};
  co_await dynamic_cast<edge::Network&>(platform).grant(permit);
  co_return call.reply(call.body);
}

}  // namespace

std::vector<Route> edge_routes() { return {route<get_edge>(), route<post_edge_permit>()}; }

}  // namespace dwcp::api
