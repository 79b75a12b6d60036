#include "hypervisor/libvirt/relay/sockets.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/redirect_error.hpp>

#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/host/selinux.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration retry_every = std::chrono::milliseconds(10);
constexpr int backlog = 64;

// QEMU reads half a megabyte at once; by default the kernel keeps 208 KiB for it, and both are woken more often.
// Whoever may not go beyond the host's limit gets that.
void hold_more(Socket& socket) {
  const int wanted = 1024 * 1024;
  if (::setsockopt(socket.native_handle(), SOL_SOCKET, SO_SNDBUFFORCE, &wanted, sizeof wanted) != 0)
    ::setsockopt(socket.native_handle(), SOL_SOCKET, SO_SNDBUF, &wanted, sizeof wanted);
}

}  // namespace

bool may_speak(pid_t process, uid_t user, const std::optional<QemuProcess>& guest) {
  if (user == 0 || user == geteuid()) return true;
  return guest && user == guest->user && (guest->id == 0 || process == guest->id);
}

void check_peer(Socket& socket, const std::filesystem::path& path, const std::optional<QemuProcess>& guest) {
  ucred peer{};
  socklen_t size = sizeof peer;
  if (getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
      may_speak(peer.pid, peer.uid, guest))
    return;
  throw Error(Errc::untrusted, "process " + std::to_string(peer.pid) + " of user " + std::to_string(peer.uid) +
                                   " is at the other end of " + path.string() + "; expected the guest's own QEMU");
}

SocketListener::SocketListener(platform::Platform& platform, std::filesystem::path path,
                               std::optional<QemuProcess> guest)
    : platform_(platform), path_(std::move(path)), guest_(guest), acceptor_(platform.control()) {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
  try {
    const SocketContext context(guest_ ? guest_->id : 0);
    acceptor_.open(asio::local::stream_protocol());
    acceptor_.bind(asio::local::stream_protocol::endpoint(path_.string()));
    std::filesystem::permissions(path_, std::filesystem::perms(0600));
    if (guest_ && guest_->user != geteuid() && chown(path_.c_str(), guest_->user, guest_->group) != 0)
      throw std::system_error(errno, std::generic_category(), "changing its owner to QEMU's user");
    if (guest_) label_for_qemu(path_);
    acceptor_.listen(backlog);
  } catch (const std::exception& error) {
    throw Error(Errc::hypervisor_failed, "the socket " + path_.string() + ": " + error.what());
  }
}

SocketListener::~SocketListener() { close(); }

void SocketListener::close() {
  ErrorCode ignored;
  acceptor_.close(ignored);
  std::error_code also_ignored;
  std::filesystem::remove(path_, also_ignored);
}

Task<std::shared_ptr<Socket>> SocketListener::accept() {
  for (;;) {
    auto socket = std::make_shared<Socket>(acceptor_.get_executor());
    co_await acceptor_.async_accept(*socket, asio::use_awaitable);
    try {
      check_peer(*socket, path_, guest_);
      co_return socket;
    } catch (const Error& error) {
      platform_.record("libvirt.stranger", {{"reason", error.detail()}});
    }
  }
}

Task<std::shared_ptr<Socket>> connect_socket(platform::Platform& platform, std::filesystem::path path,
                                             Duration patience) {
  const TimePoint deadline = platform.now() + patience;
  for (;;) {
    auto socket = std::make_shared<Socket>(platform.control());
    ErrorCode error;
    co_await socket->async_connect(asio::local::stream_protocol::endpoint(path.string()),
                                   asio::redirect_error(asio::use_awaitable, error));
    if (!error) {
      hold_more(*socket);
      co_return socket;
    }
    if (error == asio::error::operation_aborted) throw boost::system::system_error(error);
    if (platform.now() >= deadline)
      throw Error(Errc::unreachable, "the socket " + path.string() + ": " + error.message());
    co_await platform::sleep_for(platform, retry_every);
  }
}

Task<std::size_t> read_some(Socket& socket, MutableByteSpan into) {
  ErrorCode error;
  const std::size_t count = co_await socket.async_read_some(asio::buffer(into.data(), into.size()),
                                                            asio::redirect_error(asio::use_awaitable, error));
  if (error == asio::error::eof || error == asio::error::connection_reset) co_return 0;
  if (error) throw boost::system::system_error(error);
  co_return count;
}

// asio::async_write would hand the kernel 64 KiB at a time, and wake QEMU for each.
Task<void> write_all(Socket& socket, ByteSpan bytes) {
  while (!bytes.empty()) {
    const std::size_t count =
        co_await socket.async_write_some(asio::buffer(bytes.data(), bytes.size()), asio::use_awaitable);
    bytes = bytes.subspan(count);
  }
}

std::filesystem::path daemon_socket(const Config& config) {
  if (const std::string named = socket_in(config.uri); !named.empty()) return named;
  if (!config.socket.empty()) return config.socket;
  for (const char* usual : {"/run/libvirt/virtqemud-sock", "/run/libvirt/libvirt-sock"})
    if (std::filesystem::exists(usual)) return usual;
  throw Error(Errc::unreachable, "no libvirt daemon is listening in /run/libvirt; set libvirt.socket to its socket");
}

}  // namespace dwcp::libvirt
