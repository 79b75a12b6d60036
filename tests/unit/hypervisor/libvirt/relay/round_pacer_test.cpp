#include "hypervisor/libvirt/relay/round_pacer.hpp"

#include "engine/migration/pipes/idle_pipe.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

// Each round is a packet of `pages`, if there are any, and a sync packet.
ByteVector multifd_rounds(unsigned count, std::size_t pages) {
  constexpr std::size_t packet_size = 1344;
  ByteVector stream;
  const auto add_packet = [&](int flags, std::size_t payload) {
    const std::size_t start = stream.size();
    for (const int byte : {0x11, 0x22, 0x33, 0x44, 0, 0, 0, 1, 0, 0, 0, flags})
      stream.push_back(static_cast<std::byte>(byte));
    stream.resize(start + packet_size + payload);
  };
  for (unsigned round = 0; round < count; ++round) {
    if (pages > 0) add_packet(0, pages * 4096);
    add_packet(1, 0);
  }
  return stream;
}

bool ends_as_empty(EmptyRoundDetector& detector, ByteSpan stream, std::size_t piece) {
  bool is_empty = false;
  for (std::size_t at = 0; at < stream.size(); at += piece)
    is_empty = detector.observe(stream.subspan(at, std::min(piece, stream.size() - at)));
  return is_empty;
}

TEST(EmptyRoundDetector, FollowsTheSizeOfRoundsHoweverTheStreamIsCut) {
  for (const std::size_t piece : {100U, 1344U, 5000U, 262'144U}) {
    EmptyRoundDetector detector;
    EXPECT_FALSE(ends_as_empty(detector, multifd_rounds(3, 0), piece)) << piece;
    EXPECT_TRUE(ends_as_empty(detector, multifd_rounds(90, 0), piece)) << piece;
    EXPECT_FALSE(ends_as_empty(detector, multifd_rounds(20, 8), piece)) << piece;
  }
}

class UnreadPipe final : public migration::Pipe, public migration::IdlePipe {
 public:
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan /*into*/) override { co_return 0; }
  Task<void> write(ByteSpan bytes) override {
    plain += bytes.size();
    co_return;
  }
  Task<void> end() override { co_return; }
  bool is_drained() const override { return drained; }
  Task<void> give_repetitive(Slice bytes) override {
    repetitive += bytes.size();
    co_return;
  }

  std::size_t plain = 0, repetitive = 0;
  bool drained = false;
};

class RoundPacerTest : public platform::native::NativeTest {
 protected:
  void expect_empty_rounds_to_wait_for(const std::function<void()>& event) {
    const ByteVector rounds = multifd_rounds(90, 0);
    run([&]() -> Task<void> {
      platform::Scope scope(platform_, platform_.control());
      scope.spawn(paced_->write(rounds));
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(30));
      EXPECT_EQ(pipe_->plain + pipe_->repetitive, 0U);
      event();
      co_await scope.join();
    });
    EXPECT_EQ(pipe_->repetitive, rounds.size());
  }

  const std::shared_ptr<UnreadPipe> pipe_ = std::make_shared<UnreadPipe>();
  const std::shared_ptr<RoundPacer> pacer_ = std::make_shared<RoundPacer>(platform_);
  const std::shared_ptr<migration::Pipe> paced_ = pacer_->pace(pipe_);
};

TEST_F(RoundPacerTest, PagesDoNotWait) {
  const ByteVector rounds = multifd_rounds(4, 16);
  run([&]() -> Task<void> { co_await paced_->write(rounds); });
  EXPECT_EQ(pipe_->plain, rounds.size());
}

TEST_F(RoundPacerTest, EmptyRoundsWaitForThePeer) {
  expect_empty_rounds_to_wait_for([this] { pipe_->drained = true; });
}

TEST_F(RoundPacerTest, NothingWaitsOnceTheGuestIsPaused) {
  expect_empty_rounds_to_wait_for([this] { pacer_->release(); });
}

}  // namespace
}  // namespace dwcp::libvirt
