// Parses one HTTP/1.1 response from a server's bytes, for every client that does not use libcurl. It does no I/O.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dwcp {

class HttpParser {
 public:
  static constexpr std::size_t head_max = 16 * 1024;  // bytes

  // `body_max` limits the bytes that have not been taken yet, so a chunked response that is read by lines may go on.
  explicit HttpParser(std::size_t body_max);
  ~HttpParser();

  // Returns is_complete(). Throws Error(protocol_error) for an invalid response, or one that exceeds a limit.
  bool feed(std::string_view bytes);
  bool is_complete() const;

  unsigned status() const;  // 0 until the head is complete
  std::vector<std::pair<std::string, std::string>> headers() const;
  bool keeps_alive() const;
  // The next complete line of the body, without its line feed.
  std::optional<std::string> take_line();
  std::string take_body();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dwcp
