// What the routes of protected guests do. Its own host knows how a guest is started; that it is not to be, any host can
// have decided.
#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/node/registry/registry.hpp"

namespace dwcp::api {
namespace {

// One that runs nowhere is no host's to speak of.
std::optional<node::ClusterGuest> guest_that_waits(Service& service, const Call& call) {
  node::Node& node = service.cluster.node();
  if (!node.has_registry()) return {};
  const auto found = node.registry().restarts().find_waiting(call.names.at("guest"));
  if (!found) return {};
  return node::ClusterGuest{.uuid = found->guest,
                            .name = found->name,
                            .host = found->owner.text,
                            .state = node::Running::off,
                            .note = found->text(),
                            .restarts = true};
}

Task<Response> protect_guest(Service& service, CallTo<v1::protect_guest> call) {
  if (const auto waiting = guest_that_waits(service, call)) {
    co_await service.cluster.node().registry().restarts().try_again(waiting->uuid);
    co_return call.reply(*waiting);
  }
  const node::ClusterStatePtr state = co_await state_for_guest(service, call);
  node::ClusterGuest guest = node::find_guest(*state, call.names.at("guest"));
  if (!is_here(service, call, guest.host)) co_return co_await pass_on(service, call, guest.host);
  node::Restarts& restarts = service.cluster.node().registry().restarts();
  co_await restarts.protect(VmId(guest.name));
  guest.restarts = true;
  guest.tie.clear();
  co_return call.reply(guest);
}

Task<Response> unprotect_guest(Service& service, CallTo<v1::unprotect_guest> call) {
  node::ClusterGuest guest;
  if (auto waiting = guest_that_waits(service, call)) {
    guest = std::move(*waiting);
  } else {
    const node::ClusterStatePtr state = co_await state_for(service, call);
    guest = node::find_guest(*state, call.names.at("guest"));
  }
  node::Restarts& restarts = service.cluster.node().registry().restarts();
  co_await restarts.unprotect(guest.uuid);
  guest.restarts = false;
  guest.tie.clear();
  co_return call.reply(guest);
}

}  // namespace

std::vector<Route> protection_routes() { return {route<protect_guest>(), route<unprotect_guest>()}; }

}  // namespace dwcp::api
