// UNIX sockets between QEMU, libvirt and the agent: the only way that this folder makes or uses them. What they carry
// is a guest's memory, its disks, and the daemon that is root: so they belong to one user, and who is at the other end
// is looked at (SO_PEERCRED). They are made on the control executor.
#pragma once

#include <boost/asio/local/stream_protocol.hpp>
#include <filesystem>
#include <memory>

#include "engine/platform/platform.hpp"
#include "hypervisor/libvirt/config.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"

namespace dwcp::libvirt {

using Socket = asio::basic_stream_socket<asio::local::stream_protocol, Executor>;

// Whether a process may be at the other end: one of root or of the agent's own user, or this guest's QEMU.
bool may_speak(pid_t process, uid_t user, const std::optional<QemuProcess>& guest);
// Throws Error(untrusted) naming the process.
void check_peer(Socket& socket, const std::filesystem::path& path, const std::optional<QemuProcess>& guest);

// Listens at a path. The file is removed before, and with the object.
class SocketListener {
 public:
  // Heard by root, the agent, and `guest`.
  SocketListener(platform::Platform& platform, std::filesystem::path path, std::optional<QemuProcess> guest);
  ~SocketListener();
  // Whoever else connects is sent away.
  Task<std::shared_ptr<Socket>> accept();
  // Who waits in accept() gets operation_aborted.
  void close();
  const std::filesystem::path& path() const { return path_; }

 private:
  platform::Platform& platform_;
  std::filesystem::path path_;
  std::optional<QemuProcess> guest_;
  asio::basic_socket_acceptor<asio::local::stream_protocol, Executor> acceptor_;
};

// Throws Error(unreachable) when nobody listens there yet after `patience`.
Task<std::shared_ptr<Socket>> connect_socket(platform::Platform& platform, std::filesystem::path path,
                                             Duration patience);

// 0 at the end, also when the peer was killed.
Task<std::size_t> read_some(Socket& socket, MutableByteSpan into);
Task<void> write_all(Socket& socket, ByteSpan bytes);

// Where this host's daemon listens. Throws Error(unreachable).
std::filesystem::path daemon_socket(const Config& config);

}  // namespace dwcp::libvirt
