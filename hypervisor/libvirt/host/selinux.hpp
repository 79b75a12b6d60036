// SELinux lets a confined QEMU use only sockets and directories with a matching label. No effect without SELinux.
#pragma once

#include <sys/types.h>
#include <filesystem>
#include <string>

namespace dwcp::libvirt {

// While it exists, sockets that this thread creates get the context of process `qemu`. Throws Error(hypervisor_failed).
class SocketContext {
 public:
  explicit SocketContext(pid_t qemu);
  ~SocketContext();
  SocketContext(const SocketContext&) = delete;
  SocketContext& operator=(const SocketContext&) = delete;

 private:
  bool set_ = false;
};

// Labels a socket or directory svirt_image_t. Its mode and the peer check still keep other guests out.
void label_for_qemu(const std::filesystem::path& path);

}  // namespace dwcp::libvirt
