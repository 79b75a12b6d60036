// The NBD server receives the client's stream unchanged, whatever the replica holds.
#include <deque>

#include "engine/base/random.hpp"
#include "engine/cache/partition.hpp"
#include "hypervisor/libvirt/difference/pipes.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt::difference {
namespace {

void fill_random(std::uint64_t seed, ByteVector& bytes) {
  Random random(seed);
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) store_le(&bytes[at], random());
}

struct MemoryPipe final : migration::Pipe {
  explicit MemoryPipe(platform::Platform& platform) : arrived(platform, platform.control()) {}
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    while (inbox.empty()) co_await arrived.wait();
    const std::size_t count = std::min(into.size(), inbox.front().size());
    std::copy_n(inbox.front().bytes().begin(), count, into.begin());
    inbox.front().remove_prefix(count);
    if (inbox.front().empty()) inbox.pop_front();
    co_return count;
  }
  Task<void> write(ByteSpan bytes) override {
    sent += bytes.size();
    peer->inbox.push_back(Slice::copy_of(bytes));
    peer->arrived.notify_all();
    co_return;
  }
  Task<void> end() override { return write({}); }

  platform::Event arrived;
  std::deque<Slice> inbox;
  MemoryPipe* peer = nullptr;
  std::size_t sent = 0;
};

struct MemoryReplica final : BlockSource {
  bool has_replica(const std::string& /*disk*/) override { return !image.empty(); }
  std::shared_ptr<cache::Partition> cache_for(const std::string& /*disk*/) override { return partition; }
  Task<std::shared_ptr<ByteVector>> candidate(std::string /*disk*/, const Offer& offer) override {
    offered += offer.size;
    if (offer.offset + offer.size > image.size()) co_return nullptr;
    const ByteSpan part = ByteSpan(image).subspan(offer.offset, offer.size);
    co_return std::make_shared<ByteVector>(part.begin(), part.end());
  }
  void reused(Bytes size) override { matched += size.value; }

  ByteVector image;
  std::shared_ptr<cache::Partition> partition;
  std::size_t offered = 0, matched = 0;
};

Task<void> write_in_pieces(migration::Pipe& pipe, ByteSpan bytes, std::size_t piece) {
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    co_await pipe.write(bytes.subspan(at, std::min(piece, bytes.size() - at)));
  co_await pipe.end();
}

Task<void> expect_stream(migration::Pipe& pipe, ByteSpan expected) {
  FieldWriter all;
  for (;;) {
    const Slice bytes = co_await pipe.take();
    if (bytes.empty()) break;
    all.put_bytes(bytes.bytes());
  }
  EXPECT_TRUE(std::ranges::equal(all.take(), expected));
}

class DifferenceTest : public platform::native::NativeTest {
 protected:
  DifferenceTest() {
    source_->peer = destination_.get();
    destination_->peer = source_.get();
    fill_random(1, disk_);
    replica_->image = disk_;
    stream_.put(std::uint32_t{0});
  }

  void add_write(std::size_t offset, std::size_t size) {
    stream_.put_bytes(
        testing::nbd_request({.type = testing::nbd_write, .from = offset, .length = static_cast<std::uint32_t>(size)}));
    stream_.put_bytes(ByteSpan(disk_).subspan(offset, size));
  }

  void transfer(std::size_t piece, bool may_offer = true) {
    const ByteVector requests = stream_.take(), reply = testing::nbd_reply(1);
    run([&]() -> Task<void> {
      const auto client = sending_end(platform_, source_, [=] { return may_offer; });
      const auto server = receiving_end(platform_, destination_, replica_);
      platform::Scope scope(platform_, platform_.control());
      scope.spawn(write_in_pieces(*client, requests, piece));
      scope.spawn(expect_stream(*client, reply));
      co_await expect_stream(*server, requests);
      co_await write_in_pieces(*server, reply, piece);
      co_await scope.join();
    });
  }

  ByteVector disk_ = ByteVector(window_max + 8 * piece_max);
  FieldWriter stream_;
  std::shared_ptr<MemoryReplica> replica_ = std::make_shared<MemoryReplica>();
  std::shared_ptr<MemoryPipe> source_ = std::make_shared<MemoryPipe>(platform_);
  std::shared_ptr<MemoryPipe> destination_ = std::make_shared<MemoryPipe>(platform_);
};

TEST_F(DifferenceTest, SendsOnlyBlocksThatDiffer) {
  for (const std::size_t at : {std::size_t{0}, 3 * block_size, disk_.size() - 1}) replica_->image[at] ^= std::byte{1};
  add_write(0, disk_.size());
  transfer(stream_.size());
  EXPECT_EQ(replica_->matched, disk_.size() - 3 * block_size);
  EXPECT_LT(source_->sent, 4 * block_size);
}

TEST_F(DifferenceTest, SurvivesAReplicaThatDiffersEverywhere) {
  fill_random(2, replica_->image);
  for (std::size_t at = 0; at < disk_.size(); at += piece_max) add_write(at, piece_max);
  transfer(200'003);
  EXPECT_EQ(replica_->matched, 0U);
}

TEST_F(DifferenceTest, StopsOfferingWhenTheReplicaFails) {
  replica_->image.resize(piece_max);
  add_write(0, disk_.size());
  transfer(stream_.size());
  EXPECT_EQ(replica_->matched, piece_max);
  EXPECT_LT(replica_->offered, disk_.size() / 2);
}

TEST_F(DifferenceTest, FindsShiftedBlocksInTheCacheHoweverTheStreamIsCut) {
  const auto store = std::make_shared<cache::Store>(platform_, platform_.storage(), MiB(64));
  replica_->partition = std::make_shared<cache::Partition>(platform_, store, "cluster");
  replica_->image.clear();
  // The copy starts beyond the sender's window.
  constexpr std::size_t original = 10 * piece_max, copy = 2 * piece_max, gap = 3 * cache::block_size;
  std::memset(&disk_[original], 0, gap);
  std::memcpy(&disk_[original + gap], disk_.data(), copy);
  add_write(0, original + gap + copy);
  add_write(original + gap + copy, 512);
  transfer(200'003);
  EXPECT_EQ(store->usage().hits, Bytes(copy));
  EXPECT_LT(source_->sent, original + block_size);
}

TEST_F(DifferenceTest, DoesNotOfferRewrittenRanges) {
  add_write(512, 512);
  add_write(0, 512);
  add_write(256, 512);
  stream_.put(std::uint8_t{0x25});
  transfer(13);
  EXPECT_EQ(replica_->offered, 1024U);
  EXPECT_EQ(replica_->matched, 1024U);
}

TEST_F(DifferenceTest, MakesNoOffersDuringTheSwitchover) {
  add_write(0, 2 * piece_max);
  transfer(block_size, false);
  EXPECT_EQ(replica_->offered, 0U);
}

TEST_F(DifferenceTest, NeverDeliversAnUnresolvedOffer) {
  FieldWriter out;
  append_frame(out, Offer{0, 0, 512, {}, {security::GmacTag()}});
  const ByteVector frames = out.take();
  run([&]() -> Task<void> {
    const auto server = receiving_end(platform_, destination_, replica_);
    co_await write_in_pieces(*source_, frames, frames.size());
    const ErrorCode error = co_await platform::native::error_of(server->take());
    EXPECT_EQ(error, make_error_code(Errc::protocol_error));
  });
}

}  // namespace
}  // namespace dwcp::libvirt::difference
