#include "engine/api/response_reader.hpp"

#include "engine/base/http_parser.hpp"

namespace dwcp::api {

struct ResponseReader::State {
  HttpParser parser{body_max};
};

ResponseReader::ResponseReader() : state_(std::make_unique<State>()) {}
ResponseReader::~ResponseReader() = default;

bool ResponseReader::feed(std::string_view bytes) { return state_->parser.feed(bytes); }

Answer ResponseReader::take() {
  HttpParser& parser = state_->parser;
  return {parser.status(), parser.headers(), parser.take_body(), parser.keeps_alive()};
}

}  // namespace dwcp::api
