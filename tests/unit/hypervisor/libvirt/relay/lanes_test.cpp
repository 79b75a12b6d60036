// A relay whose socket is on a lane.
#include "hypervisor/libvirt/relay/lanes.hpp"
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/local/connect_pair.hpp>
#include <thread>
#include "hypervisor/libvirt/relay/relay.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

struct ControlOnlyPipe final : migration::Pipe {
  std::uint8_t purpose() const override { return 0; }
  Bytes piece_size() const override { return MiB(1); }
  Task<std::size_t> read_some(MutableByteSpan /*into*/) override { co_return 0; }
  Task<void> write(ByteSpan bytes) override {
    EXPECT_EQ(std::this_thread::get_id(), control);
    written.insert(written.end(), bytes.begin(), bytes.end());
    co_return;
  }
  Task<void> end() override {
    ended = true;
    co_return;
  }

  std::thread::id control = std::this_thread::get_id();
  ByteVector written;
  bool ended = false;
};

using Lanes = platform::native::NativeTest;

TEST_F(Lanes, RelayEverythingInOrderUntilControlDisconnects) {
  Socket qemu(platform_.control());
  auto socket = std::make_shared<Socket>(platform_.control());
  asio::local::connect_pair(qemu, *socket);
  socket = move_to_lane(platform_, socket);
  ASSERT_TRUE(socket->get_executor() != platform_.control());
  ByteVector sent(MiB(5).value + 7);
  for (std::size_t i = 0; i < sent.size(); ++i) sent[i] = static_cast<std::byte>(i % 251);
  const auto pipe = std::make_shared<ControlOnlyPipe>();
  run([&]() -> Task<void> {
    platform::Scope scope(platform_, platform_.control());
    scope.spawn(relay(platform_, socket, lane_view(platform_, pipe)));
    co_await write_all(qemu, sent);
    disconnect(platform_, *socket);
    co_await scope.join();
  });
  EXPECT_TRUE(pipe->written == sent);
  EXPECT_TRUE(pipe->ended);
}

}  // namespace
}  // namespace dwcp::libvirt
