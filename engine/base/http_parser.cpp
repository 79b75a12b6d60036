#include "engine/base/http_parser.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <limits>

#include "engine/base/error.hpp"
#include "engine/base/http_chunks.hpp"

namespace dwcp {

struct HttpParser::State {
  boost::beast::http::response_parser<boost::beast::http::string_body> parser;
  std::string pending;
  std::size_t body_max = 0;
};

HttpParser::HttpParser(std::size_t body_max) : state_(std::make_unique<State>()) {
  state_->body_max = body_max;
  state_->parser.header_limit(head_max);
  state_->parser.body_limit(body_max);  // Beast allocates whatever Content-Length announces
}
HttpParser::~HttpParser() = default;

bool HttpParser::feed(std::string_view bytes) {
  auto& [parser, pending, body_max] = *state_;
  pending += bytes;
  while (!pending.empty() && !parser.is_done() && !must_wait_for_last_chunk(parser, pending)) {
    boost::system::error_code error;
    const std::size_t taken = parser.put(boost::asio::buffer(pending), error);
    pending.erase(0, taken);
    if (error && error != boost::beast::http::error::need_more)
      throw Error(Errc::protocol_error, "invalid HTTP response: " + error.message());
    if (error || taken == 0) break;
    // Only now, because some versions of Beast overlook the limit if they read head and body in one call.
    parser.eager(parser.is_header_done());
    if (parser.is_header_done()) parser.body_limit(std::numeric_limits<std::uint64_t>::max());
  }
  if (parser.is_header_done() && parser.get().body().size() + (parser.is_done() ? 0 : pending.size()) > body_max)
    throw Error(Errc::protocol_error, "the HTTP response exceeds " + std::to_string(body_max) + " bytes");
  return parser.is_done();
}

bool HttpParser::is_complete() const { return state_->parser.is_done(); }

unsigned HttpParser::status() const { return state_->parser.is_header_done() ? state_->parser.get().result_int() : 0; }

std::vector<std::pair<std::string, std::string>> HttpParser::headers() const {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& field : state_->parser.get()) all.emplace_back(field.name_string(), field.value());
  return all;
}

bool HttpParser::keeps_alive() const { return state_->parser.get().keep_alive(); }

std::optional<std::string> HttpParser::take_line() {
  std::string& body = state_->parser.get().body();
  const std::size_t end = body.find('\n');
  if (end == std::string::npos) return std::nullopt;
  std::string line = body.substr(0, end);
  body.erase(0, end + 1);
  return line;
}

std::string HttpParser::take_body() { return std::move(state_->parser.get().body()); }

}  // namespace dwcp
