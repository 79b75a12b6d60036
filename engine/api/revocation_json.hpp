// Revocations as the fields "revoked_serials" and "revoked_names".
#pragma once

#include "engine/api/json_text.hpp"
#include "engine/node/assembly/node.hpp"

namespace dwcp::api {

inline security::Revocations revocations_of(node::Node& node) {
  const auto& store = node.config().agent.credentials;
  return store ? store->revocations() : security::Revocations();
}

inline Json with_revocations(Json object, const security::Revocations& revocations) {
  object["revoked_serials"] = revocations.serials;
  object["revoked_names"] = Json::array();
  for (const auto& [name, until] : revocations.names)
    object["revoked_names"].push_back({{"name", name}, {"issued_until", until.time_since_epoch().count()}});
  return object;
}

}  // namespace dwcp::api
