#include "cli/agent/api_client.hpp"

#include "engine/api/message.hpp"
#include "engine/base/http_parser.hpp"

namespace dwcp::cli {

std::string body_of_response(const std::string& response, const std::string& agent) {
  if (response.empty()) throw Error(Errc::session_closed, "the agent disconnected");
  HttpParser parser(answer_size_max);
  if (!response.starts_with("HTTP/") || !parser.feed(response))
    throw Error(Errc::protocol_error, "the agent at " + agent + " is older than this program: it does not speak HTTP");
  const std::string body = parser.take_body();
  const auto problem = fields::try_decode<v1::Problem>(body);
  if (!problem) throw Error(Errc::protocol_error, "the agent at " + agent + " did not return a JSON object");
  if (parser.status() >= 400) throw Error(failure_of(problem->code, problem->kind, problem->detail));
  return compact_json(body);
}

// The connection ends with the response.
std::string ApiClient::send(const v1::HttpCall& call) {
  AgentConnection connection(socket_);
  connection.send(api::request_text(call.method, call.target, call.body));
  std::string response;
  for (std::string part; !(part = connection.receive(interrupts_)).empty();) {
    response += part;
    if (response.size() > answer_size_max)
      throw Error(Errc::protocol_error, "the agent's response is longer than " + to_string(Bytes(answer_size_max)));
  }
  return body_of_response(response, socket_.string());
}

}  // namespace dwcp::cli
