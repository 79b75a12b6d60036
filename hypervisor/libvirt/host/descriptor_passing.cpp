#include "hypervisor/libvirt/host/descriptor_passing.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <utility>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {

int try_send_descriptor(int socket, int descriptor) {
  char byte = 0;
  iovec payload{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof descriptor)> control{};
  msghdr message{};
  message.msg_iov = &payload;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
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
