// JSON as the sources of this folder write it. Internal to this folder.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "engine/api/schema.hpp"
#include "engine/base/error.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::api {

using Json = nlohmann::ordered_json;  // keys stay in the order in which a person wants to read them

// A name or a hypervisor's words need not be UTF-8.
inline std::string to_text(const Json& json) { return json.dump(-1, ' ', false, Json::error_handler_t::replace); }

// A request body; a discarded value if it is not JSON. Throws Error(bad_value) for deep nesting.
inline Json parse_shallow(const std::string& body) {
  const auto limit_depth = [](int depth, Json::parse_event_t, Json&) {
    constexpr int depth_max = 8;  // copying JSON recurses
    if (depth > depth_max) throw Error(Errc::bad_value, "the request is nested more than 8 levels deep");
    return true;
  };
  return Json::parse(body, limit_depth, false);
}

// As "Range" of the schema, in seconds or bytes.
template <class T>
Json range_json(const pba::Range<T>& range) {
  const auto plain = [](const T& value) -> double {
    if constexpr (std::is_same_v<T, Bytes>)
      return static_cast<double>(value.value);
    else if constexpr (std::is_same_v<T, double>)
      return value;
    else
      return to_seconds(value);
  };
  return {{"least", plain(range.least)}, {"likely", plain(range.likely)}, {"most", plain(range.most)}};
}
template <class T>
Json range_json(const std::optional<pba::Range<T>>& range) {
  return range ? range_json(*range) : Json();
}

}  // namespace dwcp::api
