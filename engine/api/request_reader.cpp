#include "engine/api/request_reader.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <stdexcept>

#include "engine/api/target.hpp"
#include "engine/base/http_chunks.hpp"

namespace dwcp::api {
namespace {

namespace http = boost::beast::http;
using Parser = http::request_parser<http::string_body>;

std::unique_ptr<Parser> make_parser() {
  auto parser = std::make_unique<Parser>();
  parser->eager(true);
  parser->header_limit(RequestReader::head_max);
  parser->body_limit(RequestReader::body_max);
  return parser;
}

BadRequest bad(const boost::system::error_code& error) {
  if (error == http::error::header_limit)
    return {431, "the request header is longer than " + std::to_string(RequestReader::head_max) + " bytes"};
  if (error == http::error::body_limit)
    return {413, "the request's body is longer than " + std::to_string(RequestReader::body_max) + " bytes"};
  if (error == http::error::bad_version) return {505, "unsupported HTTP version; expected HTTP/1.1"};
  return {400, "invalid HTTP request: " + error.message()};
}

BadRequest oversized_framing() {
  return {431, "the request's chunk extensions or trailers exceed the limits of its header and body; omit them"};
}

std::size_t parse(Parser& parser, std::string_view bytes, boost::system::error_code& error) {
  try {
    return parser.put(boost::asio::buffer(bytes), error);
  } catch (const std::length_error&) {  // Beast cannot store a trailer field of 64 KiB
    throw oversized_framing();
  }
}

Request request_of(Parser& parser) {
  auto message = parser.release();
  Request request;
  request.method = message.method_string();
  request.target = message.target();
  request.keep_alive = message.keep_alive();
  for (const auto& field : message) request.headers.emplace_back(field.name_string(), field.value());
  request.body = std::move(message.body());
  auto target = parse_target(request.target);
  if (!target) throw BadRequest{400, target.error().detail};
  request.path = std::move(target->path);
  request.query = std::move(target->query);
  return request;
}

}  // namespace

struct RequestReader::State {
  std::unique_ptr<Parser> parser = make_parser();
  std::string pending;
  bool continued = false;
};

RequestReader::RequestReader() : state_(std::make_unique<State>()) {}
RequestReader::~RequestReader() = default;

void RequestReader::feed(std::string_view bytes) { state_->pending += bytes; }

bool RequestReader::has_begun() const { return state_->parser->got_some() || !state_->pending.empty(); }

std::optional<Request> RequestReader::next() {
  State& s = *state_;
  // Some clients end a body with a line break that they do not count (RFC 9112, section 2.2).
  while (!s.parser->got_some() && s.pending.starts_with("\r\n")) s.pending.erase(0, 2);
  while (!s.pending.empty() && !must_wait_for_last_chunk(*s.parser, s.pending)) {
    boost::system::error_code error;
    const std::size_t taken = parse(*s.parser, s.pending, error);
    s.pending.erase(0, taken);
    if (error && error != http::error::need_more) throw bad(error);
    if (s.parser->is_done()) {
      Request request = request_of(*s.parser);
      s.parser = make_parser();
      s.continued = false;
      return request;
    }
    if (error || taken == 0) break;
  }
  // Beast does not limit chunk extensions and trailers.
  if (s.pending.size() > head_max + body_max) throw oversized_framing();
  return {};
}

bool RequestReader::wants_continue() {
  State& s = *state_;
  if (s.continued || !s.parser->is_header_done() || s.parser->is_done()) return false;
  const auto expects = s.parser->get().find(http::field::expect);
  if (expects == s.parser->get().end() || !boost::beast::iequals(expects->value(), "100-continue")) return false;
  return s.continued = true;
}

}  // namespace dwcp::api
