#include "scenarios/format/world_hash.hpp"

#include <cstdio>
#include <iterator>
#include <nlohmann/json.hpp>
#include <span>

#include "config/shape.hpp"
#include "engine/base/checksum.hpp"

namespace dwcp::scenarios {

using config::Json;

std::string world_hash(const Json& root) {
  Json world = root;
  for (const char* key : {"name", "about", "seed", "repeat", "sweep", "include", "assumptions", "range", "versus"})
    world.erase(key);
  for (auto it = world.begin(); it != world.end();)
    it = it.key().starts_with(config::own_key_prefix) ? world.erase(it) : std::next(it);
  if (const auto expect = world.find("expect"); expect != world.end() && expect->is_array()) {
    Json aborting = Json::array();
    for (const Json& item : *expect)
      if (item.is_object() && item.value("abort", false)) aborting.push_back(item);
    *expect = std::move(aborting);
    if (expect->empty()) world.erase("expect");
  }
  const std::string text = world.dump();
  return joined_hash("", std::as_bytes(std::span(text.data(), text.size())));
}

std::string joined_hash(const std::string& hash, ByteSpan bytes) {
  const std::uint64_t before = hash64(std::as_bytes(std::span(hash.data(), hash.size())));
  char hex[17];
  std::snprintf(hex, sizeof hex, "%016llx", static_cast<unsigned long long>(hash64(bytes, hash.empty() ? 0 : before)));
  return hex;
}

}  // namespace dwcp::scenarios
