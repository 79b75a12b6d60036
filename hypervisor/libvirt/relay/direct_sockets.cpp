#include "hypervisor/libvirt/relay/direct_sockets.hpp"

#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include <boost/asio/ip/tcp.hpp>
#include <fstream>
#include <functional>
#include "engine/platform/native/tcp_tuning.hpp"
#include "hypervisor/libvirt/host/process_handle.hpp"

namespace dwcp::libvirt {
namespace {

constexpr const char* direct_file = "direct";
constexpr int direct_timeout_ms = 10'000, keepalive_s = 2;

// No copy is kept: it would hold the connection open after QEMU has closed it.
void for_each_connection(pid_t process, const platform::Endpoint& to, const std::function<void(int)>& act) {
  const asio::ip::tcp::endpoint wanted(to.address, to.port);
  std::error_code gone, closed;
  for (std::filesystem::directory_iterator entry("/proc/" + std::to_string(process) + "/fd", gone), end; entry != end;
       entry.increment(gone)) {
    if (!std::filesystem::read_symlink(*entry, closed).native().starts_with("socket:")) continue;
    const int socket = ProcessHandle(process).duplicate(std::stoi(entry->path().filename()));
    if (socket < 0) continue;
    asio::ip::tcp::endpoint peer;
    auto size = static_cast<socklen_t>(wanted.size());
    // Unlike getpeername(), this also works while the socket is connecting.
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERNAME, peer.data(), &size) == 0 && peer == wanted) act(socket);
    ::close(socket);
  }
}

}  // namespace

bool can_control_sockets(pid_t process) {
  const int copy = ProcessHandle(process).duplicate(STDERR_FILENO);
  return copy >= 0 && ::close(copy) == 0;
}

void DirectSockets::configure(BitRate rate) {
  if (found_ > channels_ && rate == rate_) return;
  rate_ = rate;
  const std::uint64_t pace =
      rate == BitRate(0) ? ~std::uint64_t{0} : std::max<std::uint64_t>(rate.value / 8 / channels_, 1);
  unsigned count = 0;
  for_each_connection(qemu_, to_, [&](int socket) {
    const int on = 1;
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &direct_timeout_ms, sizeof direct_timeout_ms);
    ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
      ::setsockopt(socket, IPPROTO_TCP, option, &keepalive_s, sizeof keepalive_s);
    ::setsockopt(socket, SOL_SOCKET, SO_MAX_PACING_RATE, &pace, sizeof pace);
    platform::native::set_dscp(socket, dscp_);
    ++count;
  });
  found_ = std::max(found_, count);
}

void DirectSockets::shut_down() const {
  for_each_connection(qemu_, to_, [](int socket) { ::shutdown(socket, SHUT_RDWR); });
}

void DirectSockets::record(const std::filesystem::path& directory) const {
  std::ofstream file(directory / direct_file);
  if (!(file << qemu_ << ' ' << to_string(to_) << '\n' << std::flush))
    throw Error(Errc::storage_failed, "cannot write " + (directory / direct_file).string());
}

void DirectSockets::shut_down_recorded(const std::filesystem::path& parent) {
  std::error_code absent;
  for (const auto& directory : std::filesystem::directory_iterator(parent, absent)) {
    struct stat status {};
    // The directory of an incoming migration belongs to QEMU's user, who is not trusted.
    if (::lstat(directory.path().c_str(), &status) != 0 || status.st_uid != ::geteuid()) continue;
    pid_t qemu = 0;
    std::string text;
    std::ifstream(directory.path() / direct_file) >> qemu >> text;
    if (const auto to = platform::parse_endpoint(text)) DirectSockets(qemu, *to, 1, 0).shut_down();
  }
}

}  // namespace dwcp::libvirt
