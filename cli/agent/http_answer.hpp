// HTTP as commands speak it: one request, one answer, and the connection ends.
#pragma once

#include "cli/agent/control_client.hpp"
#include "engine/api/message.hpp"

namespace dwcp::cli {

using api::request_text;

// The object in a whole response. Throws Error: what the agent refused with, in its words; protocol_error for what is
// no answer; session_closed for an empty one. `whose`: for the error.
OrderedJson object_in(const std::string& response, const std::string& whose);

}  // namespace dwcp::cli
