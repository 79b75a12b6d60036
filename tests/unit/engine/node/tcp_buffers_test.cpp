// The doctor's check of TCP buffer limits.
#include "engine/node/health/tcp_buffers.hpp"
#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

TEST(TcpBuffers, AreReportedOnlyWhenAPathNearlyFillsThem) {
  EXPECT_FALSE(check_tcp_buffers("b", MiB(6), 8, MiB(2)));
  EXPECT_FALSE(check_tcp_buffers("b", MiB(15), 8, Bytes(0)));
  EXPECT_THAT(check_tcp_buffers("b", MiB(15), 8, MiB(2)).value_or(Finding()).remedy,
              testing::HasSubstr("net.ipv4.tcp_rmem"));
}

}  // namespace
}  // namespace dwcp::node
