// The content cache.
#pragma once

#include "engine/api/messages/operation.hpp"

namespace dwcp::api::v1 {

struct CacheDomain {
  std::string name = {};
  Bytes stored{0};
  void describe(fields::Table& field);
};

struct CacheWarming {
  std::uint64_t id = 0;
  std::string image = {}, domain = {}, state = {};
  Bytes size{0}, read{0}, added{0};
  std::string error = {};
  void describe(fields::Table& field);
};

struct Cache {
  std::string host = {};
  Bytes capacity{0}, stored{0}, memory{0}, hit{0}, miss{0}, damaged{0}, evicted{0};
  std::string problem = {};
  std::vector<CacheDomain> domains = {};
  std::optional<CacheWarming> warming = {};
  void describe(fields::Table& field);
};

struct WarmCacheRequest {
  std::string image = {};
  std::optional<std::string> sender = {};
  void describe(fields::Table& field);
};

struct ClearCacheRequest {
  std::optional<std::string> domain = {};
  void describe(fields::Table& field);
};

inline constexpr Operation<Cache, None, AgentChoice> get_cache("getCache", "GET /v1/cache", Role::viewer, 200,
                                                               "A host's content cache");
inline constexpr Operation<Cache, WarmCacheRequest, AgentChoice> warm_cache(
    "warmCache", "POST /v1/cache/warm", Role::admin, 202, "Starts adding an image's blocks to a host's content cache");
inline constexpr Operation<Cache, ClearCacheRequest, AgentChoice> clear_cache(
    "clearCache", "POST /v1/cache/clear", Role::admin, 200, "Deletes the blocks in a host's content cache");

}  // namespace dwcp::api::v1
