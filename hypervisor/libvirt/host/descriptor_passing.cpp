#include "hypervisor/libvirt/host/descriptor_passing.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <utility>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {
namespace {

// One byte, with room for one descriptor.
struct DescriptorMessage : msghdr {
  DescriptorMessage() : msghdr{} {
    msg_iov = &payload;
    msg_iovlen = 1;
    msg_control = control.data();
    msg_controllen = control.size();
  }

  char byte = 0;
  iovec payload{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
};

}  // namespace

int try_receive_descriptor(int socket) {
  DescriptorMessage message;
  int descriptor = -1;
  if (::recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) != 1) return descriptor;
  if (const cmsghdr* const rights = CMSG_FIRSTHDR(&message))
    std::memcpy(&descriptor, CMSG_DATA(rights), sizeof descriptor);
  return descriptor;
}

int try_send_descriptor(int socket, int descriptor) {
  DescriptorMessage message;
  cmsghdr* const rights = CMSG_FIRSTHDR(&message);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  rights->cmsg_len = CMSG_LEN(sizeof descriptor);
  std::memcpy(CMSG_DATA(rights), &descriptor, sizeof descriptor);
  return ::sendmsg(socket, &message, MSG_DONTWAIT | MSG_NOSIGNAL) == 1 ? 0 : errno;
}

SocketPair::SocketPair() {
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends_.data()) != 0)
    throw Error(Errc::hypervisor_failed, "creating a socket pair: " + std::generic_category().message(errno));
}

SocketPair::~SocketPair() {
  close_theirs();
  ::close(ours());
}

void SocketPair::close_theirs() {
  if (theirs() >= 0) ::close(std::exchange(ends_[1], -1));
}

void SocketPair::enclose(int descriptor) const {
  if (const int failure = try_send_descriptor(ours(), descriptor))
    throw Error(Errc::hypervisor_failed, "sending a file descriptor: " + std::generic_category().message(failure));
}

}  // namespace dwcp::libvirt
