#include "cli/agent/api_client.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "cli/agent/http_answer.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::cli {
namespace {

struct Closed {
  explicit Closed(int d) : descriptor(d) {}
  ~Closed() { ::close(descriptor); }
  Closed(const Closed&) = delete;
  Closed& operator=(const Closed&) = delete;
  const int descriptor;
};

[[noreturn]] void throw_lost() { throw Error(Errc::session_closed, "the agent disconnected"); }

}  // namespace

std::string segment(const std::string& name) { return percent_encoded(name); }

// The connection ends with the answer.
std::string ApiClient::exchange(const std::string& request) {
  const Closed connection(open_control_socket(socket_));
  for (std::size_t done = 0; done < request.size();) {
    const ssize_t n = ::send(connection.descriptor, request.data() + done, request.size() - done, MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw_lost();
    done += static_cast<std::size_t>(n);
  }
  std::string answer;
  std::array<char, 16 * 1024> buffer{};
  for (;;) {
    std::array<pollfd, 2> waiting{{{connection.descriptor, POLLIN, 0}, {interrupts_.descriptor(), POLLIN, 0}}};
    if (::poll(waiting.data(), waiting.size(), -1) < 0) continue;
    if (interrupts_.take()) throw Error(Errc::cancelled, "interrupted");
    const ssize_t n = ::recv(connection.descriptor, buffer.data(), buffer.size(), 0);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw_lost();
    if (n == 0) return answer;
    answer.append(buffer.data(), static_cast<std::size_t>(n));
    if (answer.size() > answer_size_max)
      throw Error(Errc::protocol_error, "the agent's response is longer than " + to_string(Bytes(answer_size_max)));
  }
}

OrderedJson ApiClient::ask(const std::string& method, const std::string& target, const OrderedJson& body) {
  const std::string text = body.is_null() ? "" : body.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
  return object_in(exchange(request_text(method, target, text)), socket_.string());
}

bool ApiClient::sleep(Duration time) {
  pollfd waiting{interrupts_.descriptor(), POLLIN, 0};
  const auto milliseconds = std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
  ::poll(&waiting, 1, static_cast<int>(milliseconds));
  return !interrupts_.take();
}

}  // namespace dwcp::cli
