#include "hypervisor/libvirt/relay/source_relay.hpp"

#include <gtest/gtest.h>
#include <poll.h>

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/local/connect_pair.hpp>

#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/rpc_frames.hpp"
#include "hypervisor/libvirt/relay/source_calls.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/libvirt/idle_process.hpp"

namespace dwcp::libvirt {
namespace {

class SourceRelayTest : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  platform::native::NativePlatform platform{{.root = folder.path()}};
  Socket client{platform.control()}, daemon{platform.control()};
  const IdleProcess qemu;
  std::string refusal;
  unsigned perform_failures = 0, ended_jobs = 0;
  SourceRelay::Hooks hooks{nullptr, [this]() -> Task<pid_t> { co_return qemu.id(); },
                           [this](const std::string& reason) { refusal = reason; },
                           [this](const RpcAnswer&) { ++perform_failures; }};
  const ByteVector perform =
      testing::rpc_frame({.procedure = 305, .serial = 5}, {4, 0x77656231, 1, 2, 3, 4, 9, 0, 0, 0, 1});
  const ByteVector keepalive_query = testing::rpc_frame({.procedure = 60, .serial = 1}, {10});

  static ByteVector reply(std::uint32_t procedure, std::uint32_t status = 0, std::uint32_t serial = 5) {
    return testing::rpc_frame({.procedure = procedure, .type = 1, .serial = serial, .status = status}, {0});
  }
  static Task<ByteVector> pass(Socket& from, ByteVector frame, Socket& to) {
    co_await write_all(from, frame);
    ByteVector received(4096);
    received.resize(co_await read_some(to, received));
    co_return received;
  }
  Task<void> run_perform(std::uint32_t status) {
    const ByteVector call = co_await pass(client, perform, daemon);
    EXPECT_EQ(call, perform);
    const ByteVector answer = co_await pass(daemon, reply(305, status), client);
    EXPECT_EQ(answer, reply(305, status));
  }
  bool daemon_sees_hang_up() {
    pollfd watched{daemon.native_handle(), 0, 0};
    return ::poll(&watched, 1, 0) == 1;
  }

  // The relay is cancelled afterwards, which closes its descriptors as the agent's death does.
  void run(Task<void> (*story)(SourceRelayTest&)) {
    const auto client_end = std::make_shared<Socket>(platform.control());
    const auto daemon_end = std::make_shared<Socket>(platform.control());
    asio::local::connect_pair(*client_end, client);
    asio::local::connect_pair(*daemon_end, daemon);
    SourceRelay calls(platform, client_end, daemon_end, hooks);
    platform.run(beside(calls, story(*this)));
  }

 private:
  Task<void> beside(SourceRelay& calls, Task<void> story) {
    platform::Scope scope(platform, platform.control());
    scope.spawn(calls.run());
    co_await platform::with_deadline(platform, std::chrono::seconds(20), "the story", std::move(story));
    scope.cancel();
    co_await scope.join();
  }
};

TEST_F(SourceRelayTest, APinnedConnectionOutlivesTheAgentUntilTheDaemonDropsTheDescriptor) {
  run([](SourceRelayTest& self) { return self.run_perform(0); });
  EXPECT_FALSE(daemon_sees_hang_up());
  std::array<char, 4096> unread{};
  while (daemon.available() > 0) daemon.read_some(asio::buffer(unread));
  EXPECT_TRUE(daemon_sees_hang_up());
}

TEST_F(SourceRelayTest, TheDaemonsEndStopsQemu) {
  run([](SourceRelayTest& self) -> Task<void> {
    co_await self.run_perform(0);
    self.daemon.close();
    co_await self.client.async_wait(Socket::wait_read, asio::use_awaitable);
  });
  EXPECT_TRUE(qemu.has_been_stopped());
}

TEST_F(SourceRelayTest, ARollbackDisarmsTheTripwire) {
  run([](SourceRelayTest& self) -> Task<void> {
    co_await self.run_perform(0);
    const ByteVector confirm = cancellation_for(self.perform).value();
    co_await write_all(self.client, confirm);
    co_await pass(self.client, self.keepalive_query, self.client);  // its answer shows that the relay has come so far
  });
  daemon.close();
  EXPECT_FALSE(qemu.has_been_stopped());
}

TEST_F(SourceRelayTest, AFailedMigrationIsNotFenced) {
  run([](SourceRelayTest& self) { return self.run_perform(1); });
  EXPECT_TRUE(daemon_sees_hang_up());
}

TEST_F(SourceRelayTest, AFailedMigrationIsReportedBeforeTheClientHearsOfIt) {
  run([](SourceRelayTest& self) -> Task<void> {
    co_await pass(self.daemon, reply(302, 1, 4), self.client);
    EXPECT_EQ(self.perform_failures, 0U) << "another call has failed";
    co_await self.run_perform(1);
    EXPECT_EQ(self.perform_failures, 1U);
  });
}

TEST_F(SourceRelayTest, PostCopyIsNotFenced) {
  hooks.process_to_fence = []() -> Task<pid_t> { co_return 0; };
  run([](SourceRelayTest& self) { return self.run_perform(0); });
  EXPECT_TRUE(daemon_sees_hang_up());
}

TEST_F(SourceRelayTest, TheClientsEndEndsTheFence) {
  run([](SourceRelayTest& self) -> Task<void> {
    co_await self.run_perform(0);
    self.client.shutdown(Socket::shutdown_send);
    co_await self.client.async_wait(Socket::wait_read, asio::use_awaitable);
  });
  EXPECT_TRUE(daemon_sees_hang_up());
  daemon.close();
  EXPECT_FALSE(qemu.has_been_stopped());
}

TEST_F(SourceRelayTest, ARefusedFenceIsReportedAndHiddenFromTheClient) {
  run([](SourceRelayTest& self) -> Task<void> {
    co_await self.run_perform(0);
    const ByteVector refused = reply(443, 1);
    co_await write_all(self.daemon, refused);
    const ByteVector next = co_await pass(self.daemon, reply(307, 0, 6), self.client);
    EXPECT_EQ(next, reply(307, 0, 6));
  });
  EXPECT_FALSE(refusal.empty());
  daemon.close();
  EXPECT_FALSE(qemu.has_been_stopped());
}

TEST_F(SourceRelayTest, TheDaemonIsNotAskedForKeepalives) {
  run([](SourceRelayTest& self) -> Task<void> {
    const ByteVector answer = co_await pass(self.client, self.keepalive_query, self.client);
    EXPECT_EQ(answer, reply(60, 0, 1));
  });
  EXPECT_EQ(daemon.available(), 0U);
}

TEST_F(SourceRelayTest, AStagedGuestGetsAJobOfItsOwnWhichIsPinned) {
  hooks.before_own_job = []() -> Task<void> { co_return; };
  hooks.after_begin_job = [this]() -> Task<void> {
    ++ended_jobs;
    EXPECT_EQ(daemon.available(), 0U) << "Perform3 has been sent already";
    co_return;
  };
  run([](SourceRelayTest& self) -> Task<void> {
    const ByteVector first = co_await pass(self.client, self.perform, self.daemon);
    EXPECT_TRUE(is_confirm(first));
    EXPECT_EQ(self.ended_jobs, 0U);
    const ByteVector second = co_await pass(self.daemon, reply(307), self.daemon);
    EXPECT_EQ(self.ended_jobs, 1U);
    EXPECT_TRUE(is_perform(second));
    const ByteVector answer = co_await pass(self.daemon, reply(305), self.client);
    EXPECT_EQ(answer, reply(305));
  });
  EXPECT_FALSE(daemon_sees_hang_up());
}

}  // namespace
}  // namespace dwcp::libvirt
