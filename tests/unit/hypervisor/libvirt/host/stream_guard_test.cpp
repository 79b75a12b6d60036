#include "hypervisor/libvirt/host/stream_guard.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <optional>

namespace dwcp::libvirt {
namespace {

// QEMU's end of the stream is ours(), and the agent's is already closed.
struct StreamGuardTest : ::testing::Test {
  StreamGuardTest() {
    stream.close_theirs();
    while (write(MSG_DONTWAIT)) {
    }
    EXPECT_EQ(errno, EAGAIN) << "the lease keeps the stream open, and nobody reads it";
  }
  bool write(int flags = 0) const { return ::send(stream.ours(), page.data(), page.size(), flags | MSG_NOSIGNAL) > 0; }
  std::size_t writes_until_closed() const {
    std::size_t count = 0;
    while (write()) ++count;
    return count;
  }

  std::array<char, 4096> page{};
  SocketPair stream;
  std::optional<StreamGuard> guard{std::in_place};
  std::unique_ptr<StreamLease> lease = guard->lease(stream.theirs());
};

TEST_F(StreamGuardTest, DrainsAndClosesTheStreamOfADeadAgent) {
  guard.reset();
  lease.reset();
  EXPECT_GT(writes_until_closed(), 0U);
}

TEST_F(StreamGuardTest, ClosesAWaivedStreamUnread) {
  lease->waive();
  lease.reset();
  EXPECT_EQ(writes_until_closed(), 0U);
}

TEST_F(StreamGuardTest, LeavesOtherStreamsAlone) {
  SocketPair other;
  const auto other_lease = guard->lease(other.theirs());
  ASSERT_EQ(::send(other.ours(), page.data(), 7, 0), 7);
  lease.reset();
  EXPECT_GT(writes_until_closed(), 0U);
  EXPECT_EQ(::recv(other.theirs(), page.data(), page.size(), MSG_DONTWAIT), 7);
}

}  // namespace
}  // namespace dwcp::libvirt
