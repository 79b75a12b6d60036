#include "cli/agent/control_client.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace dwcp::cli {
namespace {

sigset_t interrupting() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGINT);
  sigaddset(&set, SIGTERM);
  return set;
}

[[noreturn]] void no_agent(const std::filesystem::path& path, int error) {
  std::string text = "no agent answers at " + path.string() + ": " + std::strerror(error);
  if (error == EACCES || error == EPERM)
    text += "; members of the socket's group may use it (control.group of the agent's configuration)";
  else
    text += "; start one with dwcp agent --config FILE, or name its socket with --socket";
  throw Error(Errc::unreachable, text);
}

[[noreturn]] void throw_gone() { throw Error(Errc::session_closed, "the agent disconnected"); }

}  // namespace

Failure failure_of(unsigned code, const std::string& kind, const std::string& detail) {
  const std::string text = detail.empty() ? "the agent refused" : detail;
  switch (static_cast<Errc>(code)) {
#define DWCP_ERROR(name, number, text) case Errc::name:
#include "engine/base/error_table.def"
#undef DWCP_ERROR
    return {code_of(static_cast<int>(code), kind), text};
  }
  return {Errc::refused, text};
}

Interrupts::Interrupts() {
  const sigset_t set = interrupting();
  ::sigprocmask(SIG_BLOCK, &set, nullptr);
  descriptor_ = ::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
  if (descriptor_ < 0) throw Error(Errc::internal, std::string("signalfd: ") + std::strerror(errno));
}

bool Interrupts::take() {
  bool any = false;
  for (signalfd_siginfo one{}; ::read(descriptor_, &one, sizeof one) == sizeof one;) any = true;
  return any;
}

Interrupts::~Interrupts() {
  // One that was taken here has been acted on; one that came since ends the process as usual.
  ::close(descriptor_);
  const sigset_t set = interrupting();
  ::sigprocmask(SIG_UNBLOCK, &set, nullptr);
}

bool Interrupts::sleep(Duration time) {
  pollfd waiting{descriptor_, POLLIN, 0};
  const auto milliseconds = std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
  ::poll(&waiting, 1, static_cast<int>(milliseconds));
  return !take();
}

AgentConnection::AgentConnection(const std::filesystem::path& path)
    : socket_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  if (socket_.get() < 0) no_agent(path, errno);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::string text = path.string();
  if (text.empty() || text.size() >= sizeof address.sun_path) no_agent(path, ENAMETOOLONG);
  std::memcpy(address.sun_path, text.c_str(), text.size() + 1);
  if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) no_agent(path, errno);
}

void AgentConnection::send(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t n = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw_gone();
    bytes.remove_prefix(static_cast<std::size_t>(n));
  }
}

std::string AgentConnection::receive(Interrupts& interrupts) {
  std::array<char, 16 * 1024> buffer{};
  for (;;) {
    std::array<pollfd, 2> waiting{{{socket_.get(), POLLIN, 0}, {interrupts.descriptor(), POLLIN, 0}}};
    if (::poll(waiting.data(), waiting.size(), -1) < 0) continue;
    if (interrupts.take()) throw Error(Errc::cancelled, "interrupted");
    const ssize_t n = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw_gone();
    return {buffer.data(), static_cast<std::size_t>(n)};
  }
}

ControlReply ControlClient::receive() {
  for (;;) {
    if (auto line = lines_.next()) {
      if (auto reply = fields::try_decode<ControlReply>(*line)) return std::move(*reply);
      throw Error(Errc::protocol_error, "invalid response from the agent: it is not a JSON object");
    }
    const std::string part = connection_.receive(interrupts_);
    if (part.empty()) throw_gone();
    if (!lines_.feed(part))
      throw Error(Errc::protocol_error, "the agent's response is longer than " + to_string(Bytes(answer_size_max)));
  }
}

ControlReply ControlClient::ask(ControlCall call) {
  call.id = ++last_id_;
  connection_.send(fields::encode(call) + "\n");
  // News of what is followed may come in between; the next one tells the same and more.
  for (;;) {
    ControlReply reply = receive();
    if (!reply.event.empty()) continue;
    if (reply.ok) return reply;
    const node::messages::ControlError error = reply.error.value_or(node::messages::ControlError());
    throw Error(failure_of(error.code, error.kind, error.detail));
  }
}

ControlReply ControlClient::ask(const std::string& verb, const std::string& vm) {
  ControlCall call{.verb = verb};
  call.order.vm = VmId(vm);
  return ask(std::move(call));
}

ControlReply ControlClient::next_event() {
  for (;;)
    if (ControlReply reply = receive(); !reply.event.empty()) return reply;
}

}  // namespace dwcp::cli
