// What went wrong, as clients are told it (RFC 9457).
#pragma once

#include <string>

#include "engine/api/message.hpp"
#include "engine/api/response_reader.hpp"
#include "engine/base/error.hpp"

namespace dwcp::api {

Response problem(unsigned status, const std::string& detail, int code = 0);
// With the status that suits it.
Response problem(const Failure& failure);
// Of an answer that is a problem.
Failure failure_in(const Answer& answer, const std::string& host);

}  // namespace dwcp::api
