#include "engine/api/response_reader.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "engine/base/error.hpp"

namespace dwcp::api {

struct ResponseReader::State {
  boost::beast::http::response_parser<boost::beast::http::string_body> parser;
  std::string pending;
};

ResponseReader::ResponseReader() : state_(std::make_unique<State>()) {
  state_->parser.eager(true);
  state_->parser.header_limit(head_max);
  state_->parser.body_limit(body_max);
}
ResponseReader::~ResponseReader() = default;

bool ResponseReader::feed(std::string_view bytes) {
  State& s = *state_;
  s.pending += bytes;
  while (!s.pending.empty() && !s.parser.is_done()) {
    boost::system::error_code error;
    const std::size_t taken = s.parser.put(boost::asio::buffer(s.pending), error);
    s.pending.erase(0, taken);
    if (error && error != boost::beast::http::error::need_more)
      throw Error(Errc::protocol_error, "invalid HTTP response: " + error.message());
    if (error || taken == 0) break;
  }
  return s.parser.is_done();
}

Answer ResponseReader::take() {
  auto message = state_->parser.release();
  Answer answer;
  answer.status = message.result_int();
  for (const auto& field : message) answer.headers.emplace_back(field.name_string(), field.value());
  answer.keep_alive = message.keep_alive();
  answer.body = std::move(message.body());
  return answer;
}

}  // namespace dwcp::api
