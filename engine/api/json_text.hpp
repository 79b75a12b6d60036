// JSON that is not a message of the API: OpenAPI, spans and the audit log. Internal to this folder.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace dwcp::api {

using Json = nlohmann::ordered_json;  // keys stay in the order in which a person wants to read them

// A name or a hypervisor's words need not be UTF-8.
inline std::string to_text(const Json& json) { return json.dump(-1, ' ', false, Json::error_handler_t::replace); }

}  // namespace dwcp::api
