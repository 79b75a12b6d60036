// The routes of the content cache. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"
#include "engine/api/schema.hpp"

namespace dwcp::api {

std::vector<Schema> cache_schemas();

Task<Response> get_cache(Service& service, const Call& call);
Task<Response> warm_cache(Service& service, const Call& call);
Task<Response> clear_cache(Service& service, const Call& call);

}  // namespace dwcp::api
