#include "cmake/json/nlohmann/json.hpp"

DWCP_JSON_INSTANCES(, nlohmann::json)
DWCP_JSON_INSTANCES(, nlohmann::ordered_json)
