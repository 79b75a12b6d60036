#include "engine/api/problem.hpp"

#include <boost/beast/http/status.hpp>

#include "engine/api/messages/operation.hpp"

namespace dwcp::api {
namespace {

unsigned status_for(const ErrorCode& code) {
  if (code.category() != error_category()) return 500;
  switch (static_cast<Errc>(code.value())) {
    case Errc::bad_unit:
    case Errc::bad_value:
    case Errc::bad_configuration:
    case Errc::protocol_error:
    case Errc::version_mismatch:
      return 400;
    case Errc::untrusted:
      return 403;
    case Errc::not_found:
      return 404;
    case Errc::already_exists:
    case Errc::ownership_conflict:
    case Errc::refused:
    case Errc::cancelled:
      return 409;
    case Errc::frame_too_large:
      return 413;
    case Errc::unreachable:
    case Errc::session_lost:
    case Errc::session_closed:
      return 502;
    case Errc::out_of_budget:
      return 503;
    case Errc::timed_out:
      return 504;
    default:
      return 500;
  }
}

Response problem_response(v1::Problem problem) {
  problem.type = "about:blank";
  problem.title = boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(problem.status));
  return {.status = problem.status,
          .type = "application/problem+json",
          .body = std::make_shared<const std::string>(fields::encode(problem) + "\n")};
}

}  // namespace

Response problem(unsigned status, const std::string& detail, int code) {
  return problem_response({.status = status, .detail = detail, .code = static_cast<unsigned>(code)});
}

Response problem(const Failure& failure) {
  const bool ours = failure.code.category() == error_category();
  return problem_response({.status = status_for(failure.code),
                           .detail = failure.detail.empty() ? failure.message() : failure.detail,
                           .code = ours ? static_cast<unsigned>(failure.code.value()) : 0,
                           .kind = std::string(kind_of(failure.code))});
}

Failure failure_in(const Answer& answer, const std::string& host) {
  v1::Problem problem = fields::try_decode<v1::Problem>(answer.body).value_or(v1::Problem());
  if (problem.detail.empty()) problem = {.detail = "no details"};
  if (problem.code != 0) return {code_of(static_cast<int>(problem.code), problem.kind), problem.detail};
  return {Errc::refused, "host '" + host + "' responded with status " + std::to_string(answer.status) + ": " +
                             problem.detail + (answer.status == 404 ? "; upgrade its agent" : "")};
}

}  // namespace dwcp::api
