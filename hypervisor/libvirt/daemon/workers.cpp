// libvirt-admin.so cannot share a process with libvirt.so, because both register the same GObject types. So this
// speaks the administration protocol itself (admin_protocol.x, which is as stable as the main one).
#include "hypervisor/libvirt/daemon/workers.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "hypervisor/libvirt/daemon/xdr.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::uint32_t admin_program = 0x06900690, admin_version = 1;
constexpr std::uint32_t admin_open = 1, admin_close = 2, admin_list_servers = 4, admin_get_thread_pool = 6;
constexpr std::uint32_t admin_servers_max = 16, admin_reply_max = 64 * 1024;
constexpr timeval admin_timeout{.tv_sec = 5, .tv_usec = 0};

class AdminClient {
 public:
  explicit AdminClient(std::filesystem::path path)
      : path_(std::move(path)), socket_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {}
  ~AdminClient() {
    if (socket_ >= 0) ::close(socket_);
  }
  AdminClient(const AdminClient&) = delete;
  AdminClient& operator=(const AdminClient&) = delete;

  void connect() const {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    if (path_.native().size() >= sizeof address.sun_path) fail("the path is too long");
    path_.native().copy(address.sun_path, sizeof address.sun_path);
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
      ::setsockopt(socket_, SOL_SOCKET, option, &admin_timeout, sizeof admin_timeout);
    if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
      fail(std::strerror(errno));
  }

  // Returns the reply's body.
  ByteVector call(std::uint32_t procedure, const ByteVector& arguments) {
    const auto size = static_cast<std::uint32_t>(rpc_header_size + arguments.size());
    ByteVector request = xdr_words({size, admin_program, admin_version, procedure, 0, ++serial_, 0});
    request.insert(request.end(), arguments.begin(), arguments.end());
    if (::send(socket_, request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request))
      fail(std::strerror(errno));
    const ByteVector header = receive(rpc_header_size);
    const auto length = load_be<std::uint32_t>(header.data());
    if (length < rpc_header_size || length > admin_reply_max) fail("its reply cannot be read");
    if (load_be<std::uint32_t>(header.data() + rpc_header_size - 4) != 0) fail("the daemon refuses the request");
    return receive(length - rpc_header_size);
  }

  [[noreturn]] void fail(const std::string& why) const {
    throw Error(Errc::unreachable, "reading max_workers at " + path_.string() + ": " + why);
  }

 private:
  ByteVector receive(std::size_t size) const {
    ByteVector bytes(size);
    for (std::size_t done = 0; done < size;) {
      const ssize_t count = ::recv(socket_, bytes.data() + done, size - done, 0);
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) fail(count == 0 ? "the daemon has closed the connection" : std::strerror(errno));
      done += static_cast<std::size_t>(count);
    }
    return bytes;
  }

  const std::filesystem::path path_;
  const int socket_;
  std::uint32_t serial_ = 0;
};

// A daemon has one server for this protocol, and one for its clients.
std::string main_server(AdminClient& client) {
  ByteVector reply = client.call(admin_list_servers, xdr_words({1, 0}));
  XdrReader servers(reply);
  for (std::uint32_t left = std::min(servers.word(), admin_servers_max); left > 0; --left)
    if (std::string name = servers.text(); name != "admin") return name;
  client.fail("the daemon has no server for clients");
}

}  // namespace

std::filesystem::path admin_socket_of(const std::filesystem::path& daemon_socket) {
  constexpr std::string_view suffix = "-sock";
  std::string name = daemon_socket.filename();
  if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
  return daemon_socket.parent_path() / (name + "-admin-sock");
}

migration::WorkerPool read_worker_pool(const std::filesystem::path& admin_socket) {
  AdminClient client(admin_socket);
  client.connect();
  client.call(admin_open, xdr_words({0}));
  ByteVector arguments;
  append_xdr_string(arguments, main_server(client));
  append_xdr_word(arguments, 0);
  ByteVector reply = client.call(admin_get_thread_pool, arguments);
  client.call(admin_close, {});  // or the daemon logs an error
  XdrReader parameters(reply);
  for (const RpcParameter& parameter : parameters_in(parameters))
    if (parameter.name == "maxWorkers" && parameter.number > 0) return {.size = parameter.number};
  client.fail("the daemon does not report it");
}

}  // namespace dwcp::libvirt
