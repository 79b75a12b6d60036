#include "hypervisor/libvirt/host/selinux.hpp"

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <cerrno>
#include <cstring>
#include <fstream>
#include "engine/base/error.hpp"

namespace dwcp::libvirt {
namespace {

bool selinux_enforces() { return std::ifstream("/sys/fs/selinux/enforce").get() == '1'; }

// An empty context restores the default.
bool set_socket_context(const std::string& context) {
  const int file = ::open("/proc/thread-self/attr/sockcreate", O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  const bool written = ::write(file, context.data(), context.size()) >= 0;
  ::close(file);
  return written;
}

}  // namespace

SocketContext::SocketContext(pid_t qemu) {
  if (qemu == 0 || !selinux_enforces()) return;
  std::string context;
  std::ifstream file("/proc/" + std::to_string(qemu) + "/attr/current");
  std::getline(file, context, '\0');
  set_ = set_socket_context(context);
  if (!set_)
    throw Error(Errc::hypervisor_failed,
                "SELinux denies creating a socket with context '" + context + "'; allow setsockcreate for the agent");
}

SocketContext::~SocketContext() {
  if (set_) set_socket_context("");
}

void label_for_qemu(const std::filesystem::path& path) {
  const std::string label = "system_u:object_r:svirt_image_t:s0";
  if (selinux_enforces() && ::lsetxattr(path.c_str(), "security.selinux", label.c_str(), label.size() + 1, 0) != 0)
    throw Error(Errc::hypervisor_failed,
                "cannot label " + path.string() + " as " + label + ": " + std::strerror(errno));
}

}  // namespace dwcp::libvirt
