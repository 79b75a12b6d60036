#include "hypervisor/libvirt/host/stream_guard.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {
namespace {

// The child's loop. Its parent has threads, so it makes only system calls.
class GuardLoop {
 public:
  explicit GuardLoop(int requests) { add({requests, POLLIN, 0}, {Kind::requests}); }

  void run() {
    while (count_ > 0) {
      const bool drains = std::any_of(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(count_),
                                      [](const Entry& entry) { return entry.kind == Kind::stream; });
      if (::poll(polled_.data(), count_, drains ? deadline_check_ms : -1) < 0 && errno != EINTR) return;
      for (std::size_t at = count_; at-- > 0;)
        if (!serve(polled_.at(at), entries_.at(at))) remove(at);
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr int deadline_check_ms = 20;
  static constexpr std::size_t entries_max = 4096;

  enum class Kind : std::uint8_t { requests, lease, stream };
  struct Entry {
    Kind kind = Kind::requests;
    Clock::time_point until = {};
  };

  // Returns whether the descriptor is still needed.
  bool serve(pollfd polled, Entry entry) {
    if (entry.kind == Kind::stream && Clock::now() >= entry.until) return false;
    if (polled.revents == 0) return true;
    if (entry.kind == Kind::stream) {
      const ssize_t count = discard(polled.fd);
      return count > 0 || (count < 0 && errno == EAGAIN);
    }
    const int received = try_receive_descriptor(polled.fd);
    if (entry.kind == Kind::requests) {
      if (received >= 0) add({received, POLLRDHUP, 0}, {Kind::lease});
      return received >= 0 || (polled.revents & POLLHUP) == 0;
    }
    if (received < 0) return false;
    const ssize_t count = discard(polled.fd);
    const std::chrono::seconds drain_time(count > 0 ? buffer_.at(static_cast<std::size_t>(count) - 1) : 0);
    if (drain_time.count() == 0)
      ::close(received);
    else
      add({received, POLLIN, 0}, {Kind::stream, Clock::now() + drain_time});
    return false;
  }

  ssize_t discard(int socket) { return ::recv(socket, buffer_.data(), buffer_.size(), MSG_DONTWAIT); }

  void add(pollfd polled, Entry entry) {
    if (count_ == entries_max) return static_cast<void>(::close(polled.fd));
    polled_.at(count_) = polled;
    entries_.at(count_++) = entry;
  }

  void remove(std::size_t at) {
    ::close(polled_.at(at).fd);
    polled_.at(at) = polled_.at(--count_);
    entries_.at(at) = entries_.at(count_);
  }

  std::array<pollfd, entries_max> polled_{};
  std::array<Entry, entries_max> entries_{};
  std::size_t count_ = 0;
  std::array<std::uint8_t, 65536> buffer_{};
};

// systemd sends SIGTERM to what a dead agent leaves behind, and waits.
[[noreturn]] void become_guard(int requests) {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, nullptr);
  ::setsid();
  ::prctl(PR_SET_NAME, "dwcp-guard");
  ::dup2(requests, 0);
  ::closefrom(1);
  // Nobody has to wait for a grandchild, which may outlive the StreamGuard.
  const pid_t grandchild = ::fork();
  if (grandchild == 0) GuardLoop(0).run();
  ::_exit(grandchild < 0 ? 1 : 0);
}

}  // namespace

void StreamLease::set_drain_time(std::chrono::seconds time) const {
  const auto seconds = static_cast<std::uint8_t>(time.count());
  ::send(pair_.ours(), &seconds, 1, MSG_DONTWAIT | MSG_NOSIGNAL);
}

StreamGuard::StreamGuard() {
  const pid_t child = ::fork();
  if (child == 0) become_guard(requests_.theirs());
  int status = 0;
  while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (child < 0 || status != 0)
    throw Error(Errc::hypervisor_failed, "cannot start the process dwcp-guard; raise the agent's limit of processes");
  requests_.close_theirs();
}

std::unique_ptr<StreamLease> StreamGuard::lease(int stream, std::chrono::seconds drain_time) const {
  auto lease = std::make_unique<StreamLease>();
  lease->pair_.enclose(stream);
  lease->set_drain_time(drain_time);
  requests_.enclose(lease->pair_.theirs());
  lease->pair_.close_theirs();
  return lease;
}

}  // namespace dwcp::libvirt
