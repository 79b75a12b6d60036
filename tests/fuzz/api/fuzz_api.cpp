// libFuzzer target: any bytes are taken as HTTP requests, as an answer, as a traceparent, and as a timestamp.
// The first byte cuts the rest into pieces of its size, as a socket might.
#include <cstdlib>

#include "engine/api/request_reader.hpp"
#include "engine/api/response_reader.hpp"
#include "engine/api/span.hpp"
#include "engine/api/target.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/state/calendar.hpp"
#include "tests/fuzz/examples.hpp"

namespace {

std::vector<dwcp::ByteVector> examples() {
  std::vector<dwcp::ByteVector> all;
  for (const std::string_view text :
       {"\x7fGET /v1/guests/web%2D1?here HTTP/1.1\r\nHost: dwcp\r\nLast-Event-ID: 1-2\r\n\r\n",
        "\x10POST /v1/migrations HTTP/1.1\r\nContent-Length: 17\r\nExpect: 100-continue\r\n\r\n{\"guest\":\"web-1\"}",
        "\x05POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\nGET / HTTP/1.0\r\n\r\n",
        "-2026-12-21T22:30:00.123456+01:00", "-00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
        "\x20HTTP/1.1 202 Accepted\r\nContent-Length: 2\r\nLocation: /v1/migrations/a.1\r\n\r\n{}"}) {
    const dwcp::ByteSpan bytes = dwcp::as_bytes(text);
    all.emplace_back(bytes.begin(), bytes.end());
  }
  return all;
}

void read_requests(std::string_view rest, std::size_t piece) {
  dwcp::api::RequestReader reader;
  while (!rest.empty()) {
    reader.feed(rest.substr(0, piece));
    rest.remove_prefix(std::min(piece, rest.size()));
    try {
      while (const auto request = reader.next()) {
        if (request->body.size() > dwcp::api::RequestReader::body_max) std::abort();
        // A path that was read is read again as it was.
        std::string target;
        for (const std::string& step : request->path) target += "/" + dwcp::percent_encoded(step);
        if (target.empty()) target = "/";
        if (dwcp::api::parse_target(target).value().path != request->path) std::abort();
      }
      reader.wants_continue();
    } catch (const dwcp::api::BadRequest& bad) {
      if (bad.status < 400 || bad.detail.empty()) std::abort();
      return;
    }
  }
}

void read_answer(std::string_view rest, std::size_t piece) {
  dwcp::api::ResponseReader reader;
  try {
    for (; !rest.empty(); rest.remove_prefix(std::min(piece, rest.size())))
      if (reader.feed(rest.substr(0, piece))) {
        reader.take();
        return;
      }
  } catch (const dwcp::Error&) {
    // It is none.
  }
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  dwcp::fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view rest(reinterpret_cast<const char*>(data + 1), size - 1);
  read_requests(rest, data[0] + 1U);
  read_answer(rest, data[0] + 1U);
  dwcp::node::parse_timestamp(std::string(rest));
  if (const auto context = dwcp::api::parse_traceparent(rest))
    if (dwcp::api::to_traceparent(*context).substr(2, 51) != rest.substr(2, 51)) std::abort();
  return 0;
}
