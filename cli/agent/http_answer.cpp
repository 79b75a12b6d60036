#include "cli/agent/http_answer.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

namespace dwcp::cli {

OrderedJson object_in(const std::string& response, const std::string& whose) {
  namespace http = boost::beast::http;
  if (response.empty()) throw Error(Errc::session_closed, "the agent disconnected");
  http::response_parser<http::string_body> parser;
  parser.eager(true);
  parser.body_limit(answer_size_max);
  boost::system::error_code error;
  parser.put(boost::asio::buffer(response), error);
  if (error || !parser.is_done())
    throw Error(Errc::protocol_error, "the agent at " + whose + " is older than this program: it does not speak HTTP");
  const OrderedJson said = OrderedJson::parse(parser.get().body(), nullptr, false);
  if (!said.is_object()) throw Error(Errc::protocol_error, "the agent at " + whose + " did not return a JSON object");
  if (parser.get().result_int() >= 400) throw Error(failure_of(said));
  return said;
}

}  // namespace dwcp::cli
