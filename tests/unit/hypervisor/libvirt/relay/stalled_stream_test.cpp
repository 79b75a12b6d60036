#include <gtest/gtest.h>

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/local/connect_pair.hpp>
#include <random>

#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "hypervisor/libvirt/relay/stream_spool.hpp"
#include "hypervisor/libvirt/relay/unblock.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

class StalledStream : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  platform::native::NativePlatform platform{{.root = folder.path()}};
  const std::shared_ptr<Socket> stream = std::make_shared<Socket>(platform.control());
  Socket qemu{platform.control()};
  ByteVector written, received;
  static constexpr StreamSpools::Limits small{Bytes(2500), Duration(0)}, patient{MiB(1), std::chrono::hours(1)};

  StalledStream() { asio::local::connect_pair(*stream, qemu); }
  Task<void> write(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) written.push_back(static_cast<std::byte>(written.size() % 251));
    co_await write_all(qemu, ByteSpan(written).last(count));
  }
  Task<std::size_t> read(StreamSpool& spool, std::size_t at_most) {
    ByteVector piece(at_most);
    piece.resize(co_await spool.read_some(piece));
    received.insert(received.end(), piece.begin(), piece.end());
    co_return piece.size();
  }
  // One byte is read, and ten thousand are written while nobody reads.
  Task<Bytes> spooled_with(StreamSpools::Limits limits) {
    StreamSpools spools(platform, limits);
    const auto spool = spools.add(stream);
    co_await write(1);
    co_await read(*spool, 1);
    for (int i = 0; i < 10; ++i) {
      co_await write(1000);
      spools.absorb();
      co_await asio::post(platform.control(), asio::use_awaitable);
    }
    co_return spools.size();
  }
  void run(Task<void> (*story)(StalledStream&)) {
    platform.run(platform::with_deadline(platform, std::chrono::seconds(20), "the story", story(*this)));
  }
};

TEST_F(StalledStream, ArrivesWholeHoweverReadsAndSpoolingAlternate) {
  run([](StalledStream& self) -> Task<void> {
    StreamSpool spool(self.platform, self.stream);
    std::minstd_rand random(1);  // NOLINT(bugprone-random-generator-seed): the test must repeat
    for (int i = 0; i < 300; ++i) {
      co_await self.write(1 + random() % 900);
      if (random() % 2 == 0) spool.absorb(Duration(0));
      co_await self.read(spool, 1 + random() % 900);
    }
    self.qemu.close();
    spool.absorb(Duration(0));
    EXPECT_GT(spool.size(), Bytes(0));
    EXPECT_EQ(spool.size(), Bytes(self.written.size() - self.received.size()));
    for (std::size_t count = 1; count > 0;) count = co_await self.read(spool, 700);
    EXPECT_EQ(spool.size(), Bytes(0));
  });
  EXPECT_EQ(received, written);
}

TEST_F(StalledStream, IsSpooledUpToTheLimit) {
  run([](StalledStream& self) -> Task<void> {
    const Bytes spooled = co_await self.spooled_with(small);
    EXPECT_EQ(spooled, Bytes(3000));
  });
}

TEST_F(StalledStream, KeepsItsBackPressureInAShortStall) {
  run([](StalledStream& self) -> Task<void> {
    const Bytes spooled = co_await self.spooled_with(patient);
    EXPECT_EQ(spooled, Bytes(0));
  });
}

TEST_F(StalledStream, IsDiscardedUntilABlockedQemuAnswers) {
  run([](StalledStream& self) { return unblock_qemu(self.platform, {self.stream}, self.write(MiB(4).value)); });
  EXPECT_LT(stream->available(), written.size());
}

}  // namespace
}  // namespace dwcp::libvirt
