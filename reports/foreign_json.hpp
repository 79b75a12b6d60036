// JSON that somebody else may have written.
#pragma once

#include <string>

#include "engine/base/printable.hpp"

namespace dwcp::reports {

// The same with every text and key printable: what is shown of it stays on its line. `Json` is one of nlohmann's.
// Throws Json::other_error if it is nested more than `depth_max` deep, because nlohmann's own functions recurse.
template <class Json>
Json made_printable(const Json& json, unsigned depth_max = 100) {
  if (json.is_string()) return printable(json.template get_ref<const std::string&>());
  if (!json.is_structured()) return json;
  if (depth_max == 0) throw Json::other_error::create(0, "the JSON is nested too deeply", nullptr);
  Json clean(json.type());
  for (const auto& [key, value] : json.items())
    if (json.is_array())
      clean.push_back(made_printable(value, depth_max - 1));
    else
      clean[printable(key)] = made_printable(value, depth_max - 1);
  return clean;
}

}  // namespace dwcp::reports
