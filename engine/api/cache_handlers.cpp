#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/cache.hpp"
#include "engine/node/cache/host_cache.hpp"

namespace dwcp::api {
namespace {

std::shared_ptr<cache::Service> required_cache(Service& service) {
  if (auto attached = node::cache_of(service.cluster.node())) return attached;
  throw Error(ErrorKind::not_enabled,
              "host '" + service.cluster.name() + "' stores no disks, so it has no content cache");
}

v1::Cache cache_message(Service& service) {
  const auto attached = node::cache_of(service.cluster.node());
  const cache::Usage usage = attached ? attached->usage() : cache::Usage();
  v1::Cache message{service.cluster.name(), usage.capacity, usage.stored,  usage.memory, usage.hits,
                    usage.misses,           usage.damaged,  usage.evicted, usage.problem};
  for (const auto& [name, stored] : usage.domains) message.domains.push_back({name, stored});
  if (const std::optional<cache::Warming> job = attached ? attached->warming() : std::nullopt) {
    const char* outcome = job->error.empty() ? "completed" : "failed";
    message.warming = {job->id,   job->image, job->domain, job->running ? "running" : outcome,
                       job->size, job->read,  job->added,  job->error};
  }
  return message;
}

Task<Response> get_cache(Service& service, CallTo<v1::get_cache> call) { co_return call.reply(cache_message(service)); }

Task<Response> warm_cache(Service& service, CallTo<v1::warm_cache> call) {
  const NodeId sender(call.body.sender.value_or(service.cluster.name()));
  if (sender.text != service.cluster.name()) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    if (!std::ranges::contains(*state->hosts, sender.text, &node::ClusterHost::name))
      throw Error(Errc::not_found, "the cluster has no host '" + sender.text + "'; 'dwcp cluster status' lists them");
  }
  const auto attached = required_cache(service);
  co_await attached->warm(call.body.image, sender);
  co_return call.reply(cache_message(service));
}

Task<Response> clear_cache(Service& service, CallTo<v1::clear_cache> call) {
  const auto attached = required_cache(service);
  co_await attached->clear(call.body.domain);
  co_return call.reply(cache_message(service));
}

}  // namespace

std::vector<Route> cache_routes() { return {route<get_cache>(), route<warm_cache>(), route<clear_cache>()}; }

}  // namespace dwcp::api
