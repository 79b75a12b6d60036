// Schemas of what clients follow and query: progress, reports, events and lists.
#pragma once

#include "engine/api/schema.hpp"

namespace dwcp::api {

std::vector<Schema> report_schemas();
std::vector<Schema> query_schemas();

}  // namespace dwcp::api
