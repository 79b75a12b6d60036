#include "engine/api/messages/cache.hpp"

namespace dwcp::api::v1 {

void CacheDomain::describe(fields::Table& field) {
  field.response("CacheDomain", "The part of a content cache that one trust domain uses.");
  field("name", name, "The trust domain.");
  field("stored_bytes", stored, "Its blocks.");
}

void CacheWarming::describe(fields::Table& field) {
  field.response("CacheWarming", "An image whose blocks are added to a content cache.");
  field("id", id, "Distinguishes requests.");
  field("image", image, "As requested.");
  field("domain", domain, "The trust domain that gets the blocks.");
  field("state", state, "Current state.").one_of("running|completed|failed");
  field("size_bytes", size, "The image's virtual size.");
  field("read_bytes", read, "Progress within that size.");
  field("added_bytes", added, "Blocks that were new to the cache.");
  field("error", error, "Why it failed.");
}

void Cache::describe(fields::Table& field) {
  field.response("Cache", "A host's content cache. Counters start with the agent, and exclude blocks of zeros.");
  field("host", host, "The host.");
  field("capacity_bytes", capacity, "The configured `cache.size`; 0 if the cache is off.");
  field("stored_bytes", stored, "Blocks in the cache.");
  field("memory_bytes", memory, "Memory of the index.");
  field("hit_bytes", hit, "Blocks that transfers found.");
  field("miss_bytes", miss, "Blocks that transfers did not find.");
  field("damaged_bytes", damaged, "Blocks that failed verification and were dropped.");
  field("evicted_bytes", evicted, "Blocks that were dropped for new ones.");
  field("problem", problem, "The last storage error, until a write succeeds.");
  field("domains", domains, "The trust domains that have blocks.");
  field("warming", warming, "The latest warming since the agent started.");
}

void WarmCacheRequest::describe(fields::Table& field) {
  field.request("WarmCacheRequest", "Adds an image's blocks to a content cache.");
  field("image", image, "Absolute path of a raw or qcow2 image in the host's `libvirt.disk_folders`.").required();
  field("sender", sender, "A host of the trust domain that gets the blocks; by default the cache's host.");
}

void ClearCacheRequest::describe(fields::Table& field) {
  field.request("ClearCacheRequest", "Deletes cached blocks.");
  field("domain", domain, "Only those of this trust domain.");
}

}  // namespace dwcp::api::v1
