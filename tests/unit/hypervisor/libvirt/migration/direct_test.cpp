// When the direct path is taken, and how its sockets are controlled.
#include <gmock/gmock.h>
#include <netinet/tcp.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include "hypervisor/libvirt/daemon/migration_call.hpp"
#include "hypervisor/libvirt/migration/direct_offer.hpp"
#include "hypervisor/libvirt/relay/direct_sockets.hpp"

namespace dwcp::libvirt {
namespace {

class DirectPath : public ::testing::Test {
 protected:
  using Tcp = asio::ip::tcp;
  static int option(Tcp::socket& socket, int level, int name) {
    int value = 0;
    socklen_t size = sizeof value;
    EXPECT_EQ(getsockopt(socket.native_handle(), level, name, &value, &size), 0);
    return value;
  }

  asio::io_context context_;
  Tcp::acceptor listener_{context_, {asio::ip::address_v4::loopback(), 0}};
  const platform::Endpoint at_{listener_.local_endpoint().address(), listener_.local_endpoint().port()};
  DirectOffers offers_{{"127.0.0.1", at_.port, 1}};
  const migration::MoveOptions options_{.movement = migration::Movement::carried, .direct = true};
};

TEST_F(DirectPath, NeedsAFreePort) {
  Agreement agreed;
  const auto choice = [&] {
    offers_.answer(options_.movement, false, agreed);
    return offers_.accept(options_, true, false, parse_agreement(to_text(agreed)).value());
  };
  EXPECT_THAT(choice().obstacle, ::testing::HasSubstr(to_string(at_)));
  listener_.close();
  EXPECT_EQ(choice().to, at_);
}

TEST_F(DirectPath, IsRefusedByEitherHostUnderTls) {
  listener_.close();
  Agreement agreed;
  offers_.answer(options_.movement, true, agreed);
  EXPECT_EQ(agreed.direct, "");
  agreed.direct = to_string(at_);
  EXPECT_THROW(offers_.accept(options_, true, true, agreed), Error);
}

TEST_F(DirectPath, CannotBeImposedByTheDestination) {
  EXPECT_THROW(offers_.accept(options_, false, false, {.direct = to_string(at_)}), Error);
  EXPECT_THROW(offers_.accept(options_, true, false, {.direct = "exec:true"}), Error);
  EXPECT_THROW(offers_.accept(options_, true, false, {.copy = {"vda"}, .direct = to_string(at_)}), Error);
}

TEST_F(DirectPath, TouchesOnlyTheMigrationsConnections) {
  if (!can_control_sockets(getpid())) GTEST_SKIP() << "pidfd_getfd is not available";
  const Tcp::acceptor server(context_, {at_.address, 0});
  Tcp::socket channel(context_), storage(context_);
  channel.connect(listener_.local_endpoint());
  storage.connect(server.local_endpoint());
  DirectSockets sockets(getpid(), at_, 2, 10);
  sockets.configure(BitRate(16'000'000));
  EXPECT_EQ(option(channel, SOL_SOCKET, SO_MAX_PACING_RATE), 1'000'000);
  EXPECT_EQ(option(channel, IPPROTO_IP, IP_TOS), 40);
  EXPECT_EQ(option(storage, IPPROTO_TCP, TCP_USER_TIMEOUT), 0);
  sockets.shut_down();
  EXPECT_THROW(channel.send(asio::buffer("x")), boost::system::system_error);
  EXPECT_NO_THROW(storage.send(asio::buffer("x")));
}

TEST(MultifdChannels, FollowCpusAndLinkRate) {
  EXPECT_EQ(multifd_channels(BitRate(100'000'000'000), 2), 2U);
  EXPECT_EQ(multifd_channels(BitRate(100'000'000'000), 32), 16U);
  EXPECT_EQ(multifd_channels(BitRate(100'000'000'000), 128), 20U);
  EXPECT_EQ(multifd_channels(BitRate(10'000'000'000), 128), 4U);
}

}  // namespace
}  // namespace dwcp::libvirt
