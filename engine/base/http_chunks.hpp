// Works around an assertion in Beast's parser of chunked bodies.
#pragma once

#include <string_view>

namespace dwcp {

// Once Beast has seen the size line of the last chunk, it asserts that it gets at least five bytes. An empty body can
// be cut shorter than that, and must then wait for more.
template <typename Parser>
bool must_wait_for_last_chunk(const Parser& parser, std::string_view pending) {
  return parser.is_header_done() && parser.chunked() && pending.size() < 5 &&
         (pending.starts_with("0\r\n") || pending == "00\r\n");
}

}  // namespace dwcp
