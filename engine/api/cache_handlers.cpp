#include "engine/api/cache_handlers.hpp"

#include <algorithm>

#include "engine/api/operation_schemas.hpp"
#include "engine/node/cache/host_cache.hpp"

namespace dwcp::api {
namespace {

std::shared_ptr<cache::Service> required_cache(Service& service) {
  if (auto attached = node::cache_of(service.cluster.node())) return attached;
  throw Error(Errc::refused, "host '" + service.cluster.name() + "' stores no disks, so it has no content cache");
}

Json warming_json(const std::optional<cache::Warming>& job) {
  if (!job) return nullptr;
  const char* outcome = job->error.empty() ? "completed" : "failed";
  return {{"id", job->id},
          {"image", job->image},
          {"domain", job->domain},
          {"state", job->running ? "running" : outcome},
          {"size_bytes", job->size.value},
          {"read_bytes", job->read.value},
          {"added_bytes", job->added.value},
          {"error", job->error}};
}

Response cache_response(Service& service, unsigned status) {
  const auto attached = node::cache_of(service.cluster.node());
  const cache::Usage usage = attached ? attached->usage() : cache::Usage();
  Json domains = Json::array();
  for (const auto& [name, stored] : usage.domains) domains.push_back({{"name", name}, {"stored_bytes", stored.value}});
  const Json json{{"host", service.cluster.name()},
                  {"capacity_bytes", usage.capacity.value},
                  {"stored_bytes", usage.stored.value},
                  {"memory_bytes", usage.memory.value},
                  {"hit_bytes", usage.hits.value},
                  {"miss_bytes", usage.misses.value},
                  {"damaged_bytes", usage.damaged.value},
                  {"evicted_bytes", usage.evicted.value},
                  {"problem", usage.problem},
                  {"domains", domains},
                  {"warming", attached ? warming_json(attached->warming()) : Json()}};
  return text_response(to_text(json), status);
}

}  // namespace

std::vector<Schema> cache_schemas() {
  return {{"Cache",
           "A host's content cache. Counters start with the agent, and exclude blocks of zeros.",
           {{"host", Kind::text, "The host."},
            {"capacity_bytes", Kind::whole, "The configured `cache.size`; 0 if the cache is off."},
            {"stored_bytes", Kind::whole, "Blocks in the cache."},
            {"memory_bytes", Kind::whole, "Memory of the index."},
            {"hit_bytes", Kind::whole, "Blocks that transfers found."},
            {"miss_bytes", Kind::whole, "Blocks that transfers did not find."},
            {"damaged_bytes", Kind::whole, "Blocks that failed verification and were dropped."},
            {"evicted_bytes", Kind::whole, "Blocks that were dropped for new ones."},
            {"problem", Kind::text, "The last storage error, until a write succeeds."},
            {"domains", Kind::objects, "The trust domains that have blocks.", "CacheDomain"},
            {"warming", Kind::object, "The latest warming since the agent started.", "CacheWarming", true}}},
          {"CacheDomain",
           "The part of a content cache that one trust domain uses.",
           {{"name", Kind::text, "The trust domain."}, {"stored_bytes", Kind::whole, "Its blocks."}}},
          {"CacheWarming",
           "An image whose blocks are added to a content cache.",
           {{"id", Kind::whole, "Distinguishes requests."},
            {"image", Kind::text, "As requested."},
            {"domain", Kind::text, "The trust domain that gets the blocks."},
            {"state", Kind::text, "Current state.", "running|completed|failed"},
            {"size_bytes", Kind::whole, "The image's virtual size."},
            {"read_bytes", Kind::whole, "Progress within that size."},
            {"added_bytes", Kind::whole, "Blocks that were new to the cache."},
            {"error", Kind::text, "Why it failed."}}},
          {"WarmCacheRequest",
           "Adds an image's blocks to a content cache.",
           {{"image", Kind::text, "Absolute path of a raw or qcow2 image in the host's `libvirt.disk_folders`.", "",
             false, true},
            {"sender", Kind::text, "A host of the trust domain that gets the blocks; by default the cache's host."}},
           true},
          {"ClearCacheRequest",
           "Deletes cached blocks.",
           {{"domain", Kind::text, "Only those of this trust domain."}},
           true}};
}

Task<Response> get_cache(Service& service, const Call& /*call*/) { co_return cache_response(service, 200); }

Task<Response> warm_cache(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "WarmCacheRequest");
  const std::string image = body.value("image", "");
  const NodeId sender(body.value("sender", service.cluster.name()));
  if (sender.text != service.cluster.name()) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    if (std::ranges::count(*state->hosts, sender.text, &node::ClusterHost::name) == 0)
      throw Error(Errc::not_found, "the cluster has no host '" + sender.text + "'; 'dwcp cluster status' lists them");
  }
  const auto attached = required_cache(service);
  co_await attached->warm(image, sender);
  co_return cache_response(service, 202);
}

Task<Response> clear_cache(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body.empty() ? "{}" : call.request.body, "ClearCacheRequest");
  std::optional<std::string> domain;
  if (body.contains("domain")) domain = body.value("domain", "");
  const auto attached = required_cache(service);
  co_await attached->clear(domain);
  co_return cache_response(service, 200);
}

}  // namespace dwcp::api
