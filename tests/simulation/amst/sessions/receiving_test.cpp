// Chunks that come: how they are read, what they take of the window and of memory, and who gets them.
#include "engine/amst/chunk_reader.hpp"
#include "tests/simulation/amst/sessions/played_peer.hpp"

namespace dwcp::amst::test {
namespace {

class Chunks : public PlayedPeer {
 protected:
  // The reason for which `data_` was lost. Another stream takes its place.
  std::string loss() {
    if (heard(*data_) != "closed") return "none";
    const std::string record = told("amst.stream_lost").back();
    data_ = &greet(hello(Role::data, next_connection_++));
    heard(*data_);
    return record.substr(record.find("reason=") + 7);
  }
  void fill_the_window(std::uint64_t first) {
    for (std::uint64_t i = first; i < first + 4; ++i) say_chunk(i, 16384);
  }
  bool is_pattern(const Delivery& delivery, std::size_t size) {
    return std::ranges::equal(delivery.payload.bytes(), pattern(size));
  }

  const std::string beyond_ = "protocol error: the peer exceeded the advertised receive window";
  std::uint32_t next_connection_ = 3;
};

TEST_F(Chunks, ComeWholeHoweverTheirBytesAreCutAndProbesArePassedOver) {
  accept_session();
  const wire::HeaderBytes probe = wire::write_header({FrameType::probe, {}, 0, 0, tag_of(id_)});
  std::uint64_t sequence = 0, bytes = 0;
  for (const std::size_t piece : {1u, 3u, 26u, 31u, 50u, 1000u}) {
    data_->piece = piece;
    FieldWriter all;
    all.put_bytes(chunk(sequence + 1, 30)).put_bytes(probe).put_bytes(probe);
    all.put_bytes(chunk(sequence + 2, 1)).put_bytes(chunk(sequence + 3, 45, {.channel = Channel{9}}));
    bytes += all.size();
    say(*data_, all.take());
    for (const std::size_t size : {30u, 1u, 45u}) {
      const Delivery delivery = start(session_->receive()).take();
      EXPECT_EQ(delivery.sequence, Sequence(++sequence));
      EXPECT_EQ(delivery.channel, Channel(size == 45 ? 9 : 0));
      EXPECT_TRUE(is_pattern(delivery, size)) << piece;
    }
  }
  EXPECT_EQ(session_->stats().streams.at(0).received, Bytes(bytes));
}

TEST_F(Chunks, CostOneReadEachAndOneMoreForEvery256KiB) {
  terms_.chunk_max = config_.chunk_max = MiB(1);
  terms_.receive_window = config_.send_window = config_.receive_window = MiB(2);
  accept_session();
  data_->reads = 0;
  say(*data_, FieldWriter().put_bytes(chunk(1)).put_bytes(chunk(2)).put_bytes(chunk(3, 2 * 262144 + 1)).take());
  EXPECT_EQ(data_->reads, 1u + 1 + 1 + 3) << "the first header, then the payloads";
  use_chunk();
  use_chunk();
  EXPECT_TRUE(is_pattern(start(session_->receive()).take(), 2 * 262144 + 1));
}

TEST_F(Chunks, BeyondTheWindowEndTheirStreamAndTakeNoRoom) {
  accept_session();
  fill_the_window(1);
  EXPECT_EQ(loss(), "none");
  say_chunk(5, 1);
  EXPECT_EQ(loss(), beyond_);
  use_chunk();
  session_->release(Sequence(1));  // once more: that frees nothing
  say_chunk(5, 16384);
  EXPECT_EQ(loss(), "none");
  say_chunk(6, 1);
  EXPECT_EQ(loss(), beyond_);
  EXPECT_EQ(ended(), "");
}

TEST_F(Chunks, ThatAreDamagedCutOffOrRepeatedGiveTheirRoomBack) {
  accept_session();
  const auto damaged_at = [this](std::size_t at) {
    ByteVector bytes = chunk(7, 100);
    bytes[at] ^= std::byte{1};
    say(*data_, bytes);
    return loss();
  };
  EXPECT_EQ(damaged_at(3), "checksum mismatch: of a frame header");
  EXPECT_EQ(damaged_at(60), "checksum mismatch: of chunk 7");
  say_chunk(7, 16385);
  EXPECT_EQ(loss(), "frame too large: 16385 bytes; the maximum is 16384");
  say(*data_, ByteSpan(chunk(7, 100)).first(50));
  hang_up(*data_, asio::error::connection_reset);
  EXPECT_THAT(loss(), StartsWith("Connection reset by peer"));
  say_chunk(1, 100);
  say_chunk(1, 100);
  use_chunk();
  fill_the_window(2);
  EXPECT_EQ(loss(), "none");
  use_chunk();
  use_chunk();
  say_chunk(6, 5);
  const Stats stats = session_->stats();
  EXPECT_EQ(stats.chunks_received, 6u);
  EXPECT_EQ(stats.duplicates_dropped, 1u);
  EXPECT_EQ(stats.payload_received, KiB(64) + Bytes(105));
  EXPECT_EQ(stats.held, KiB(32) + Bytes(5));
  EXPECT_EQ(stats.held_max, KiB(64));
}

TEST_F(Chunks, MoreThanMayBeOutstandingEndTheirStreamAndTakeNoRoom) {
  accept_session();
  FieldWriter all;
  for (std::uint64_t i = 1; i <= Limits::chunks_outstanding_max; ++i) all.put_bytes(chunk(i, 3));
  say(*data_, all.take());
  for (int again = 0; again < 2; ++again) {
    say_chunk(Limits::chunks_outstanding_max + 1, 16384);  // the rest of the window
    EXPECT_EQ(loss(), "protocol error: more than 16384 chunks outstanding");
  }
}

TEST_F(Chunks, WhoWaitsBehindABarrierIsWokenByTheRelease) {
  accept_session();
  say_chunk(1);
  say(*data_, chunk(2, 10, {.barrier = true}));
  const Sequence first = start(session_->receive()).take().sequence;
  const auto second = start(session_->receive());
  EXPECT_EQ(second.state(), "waits");
  session_->release(first);
  pass();
  EXPECT_EQ(second.state(), "done");
}

TEST_F(Chunks, OnAChannelThatNobodyAsksForEndTheSessionAfterThirtySecondsOfTheirOwn) {
  accept_session();
  say(*data_, chunk(1, 10, {.channel = Channel{2}}));
  pass(31s);
  start(session_->receive(Channel{1}));  // from now on some are received by name
  pass(20s);
  EXPECT_EQ(start(session_->receive(Channel{2})).state(), "done");
  pass(1s);
  say(*data_, chunk(2, 10, {.channel = Channel{3}}));
  pass(30s);
  EXPECT_EQ(ended(), "");
  heard();
  pass(250ms);
  const std::string why = "a chunk came on channel 3, which this side does not receive";
  EXPECT_EQ(ended(), "protocol error: " + why);
  EXPECT_EQ(heard(), "abort (protocol error: the peer says: " + why + "); end");
}

TEST_F(Chunks, WaitForEverForAUserWhoTakesTheRest) {
  accept_session();
  start(session_->receive(Channel{1}));
  say_chunk(1);
  use_chunk();
  say_chunk(2);
  pass(40s);
  EXPECT_EQ(ended(), "");
}

// ---- memory

// A block that was kept is at the same place again. One that was freed is not: its place is taken meanwhile.
class Memory : public ::testing::Test {
 protected:
  using Blocks = std::vector<ReceiveMemory::Block>;

  Blocks take(std::size_t size, std::size_t count = 1) {
    Blocks blocks;
    while (blocks.size() < count) blocks.push_back(memory_.take(size));
    return blocks;
  }
  void give_back(Blocks blocks) {
    for (ReceiveMemory::Block& block : blocks) {
      const std::size_t size = block.bytes.size();
      given_.insert(block.bytes.data());
      block = {};
      for (int i = 0; i < 16; ++i) others_.emplace_back(size);
    }
  }
  std::ptrdiff_t used_again(const Blocks& blocks) const {
    return std::ranges::count_if(blocks, [this](const auto& block) { return given_.contains(block.bytes.data()); });
  }

  ReceiveMemory memory_{KiB(256)};
  std::set<const std::byte*> given_;
  std::vector<ByteVector> others_;
};

TEST_F(Memory, IsSharedByChunksOfNearlyOneSize) {
  give_back(take(4096));
  const Blocks small = take(1);
  EXPECT_EQ(used_again(small), 1);
  EXPECT_EQ(small[0].bytes.size(), 1u);
  give_back(take(65536 + 8192));
  const Blocks less = take(65536), more = take(65536 + 8193), nearly = take(65537);
  EXPECT_EQ(used_again(nearly), 1);
}

TEST_F(Memory, IsKeptUpToItsBoundTimeAndAgain) {
  for (int round = 0; round < 3; ++round) {
    Blocks blocks = take(65536, 4);
    EXPECT_EQ(used_again(blocks), round == 0 ? 0 : 4);
    give_back(std::move(blocks));
  }
}

TEST_F(Memory, ThatIsOutDoesNotCountAsKept) {
  give_back(take(65536, 4));
  for (int round = 0; round < 2; ++round) give_back(take(65536));
  EXPECT_EQ(used_again(take(65536, 4)), 4);
}

TEST_F(Memory, ThatIsLargerThanTheBoundPushesNothingOut) {
  give_back(take(65536));
  give_back(take(512 * 1024));
  EXPECT_EQ(used_again(take(65536)), 1);
}

TEST_F(Memory, OfAnotherSizeFindsRoomWhereOldBlocksFillIt) {
  Blocks newer = take(32768, 2);
  give_back(take(65536, 4));
  give_back(std::move(newer));
  EXPECT_EQ(used_again(take(32768, 2)), 2);
}

}  // namespace
}  // namespace dwcp::amst::test
