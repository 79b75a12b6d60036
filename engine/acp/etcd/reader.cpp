#include "engine/acp/etcd/reader.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "engine/base/error.hpp"

namespace dwcp::acp::etcd {

struct AnswerReader::State {
  boost::beast::http::response_parser<boost::beast::http::string_body> parser;
  std::string pending;
};

AnswerReader::AnswerReader() : state_(std::make_unique<State>()) {
  state_->parser.eager(true);
  state_->parser.header_limit(head_max);
  state_->parser.body_limit(boost::none);  // an answer that goes on has no end; what waits has
}
AnswerReader::~AnswerReader() = default;

void AnswerReader::feed(std::string_view bytes) {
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
  if (s.parser.get().body().size() + s.pending.size() > waiting_max)
    throw Error(Errc::frame_too_large, "the response exceeds " + std::to_string(waiting_max) + " bytes");
}

bool AnswerReader::is_whole() const { return state_->parser.is_done(); }

std::optional<std::string> AnswerReader::take_line() {
  std::string& body = state_->parser.get().body();
  const std::size_t end = body.find('\n');
  if (end == std::string::npos) return {};
  std::string line = body.substr(0, end);
  body.erase(0, end + 1);
  return line;
}

unsigned AnswerReader::status() const {
  return state_->parser.is_header_done() ? state_->parser.get().result_int() : 0;
}
bool AnswerReader::keeps_alive() const { return state_->parser.get().keep_alive(); }
std::string AnswerReader::take_body() { return std::move(state_->parser.get().body()); }

}  // namespace dwcp::acp::etcd
