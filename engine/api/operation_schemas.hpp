// The objects of the routes for health, certificates and backups.
#pragma once

#include "engine/api/json_text.hpp"

namespace dwcp::api {

std::vector<Schema> with_operation_schemas(std::vector<Schema> others);

// Parses a request body, and checks its fields against the named schema. Throws Error(bad_value).
Json parse_body(const std::string& body, std::string_view schema);

}  // namespace dwcp::api
