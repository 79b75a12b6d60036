#include "engine/replication/digest_index.hpp"

#include <sys/stat.h>

#include "engine/base/hex.hpp"
#include "engine/replication/fields.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::replication {
namespace {

class DigestIndexTest : public platform::native::NativeTest {
 protected:
  Task<void> reopen(std::string key = "") {
    auto file = co_await platform_.storage().open("digests", platform::OpenMode::create);
    const ByteVector bytes(as_bytes(key).begin(), as_bytes(key).end());
    index_ = co_await DigestIndex::open(platform_.compute(), std::move(file), bytes);
  }
  // A `letter` of 0 writes zeros without data.
  Task<BlockDigest> write(std::uint64_t offset, char letter, std::uint64_t length = block_size) {
    std::vector<DiskWrite> writes(1, {{offset, length}, {}});
    if (letter != 0) writes[0].data = Slice::adopt(ByteVector(length, static_cast<std::byte>(letter)));
    const HashedBlocks blocks = co_await index_->hash(writes);
    co_await index_->store(blocks);
    co_return blocks.front().digest;
  }
  Task<BlockDigest> stored(std::uint64_t offset) {
    const std::vector<Extent> block(1, {offset, block_size});
    const HashedBlocks blocks = co_await index_->read(block);
    co_return blocks.at(0).digest;
  }

  std::shared_ptr<DigestIndex> index_;
};

TEST_F(DigestIndexTest, StoresTheFirstHalfOfSha256WhereverTheBlockIs) {
  run([&]() -> Task<void> {
    co_await reopen();
    const BlockDigest first = co_await write(0, 'a'), second = co_await write(GiB(40).value, 'a');
    EXPECT_EQ(to_hex(serialize(first.low, first.high)), "c93eee2d0db02f10acc7460d9576e122");  // by sha256sum
    EXPECT_EQ(first, second);
  });
}

TEST_F(DigestIndexTest, ASparseDiskOf4TiBNeedsAFewPages) {
  const std::uint64_t far = GiB(4096).value - block_size;
  run([&]() -> Task<void> {
    co_await reopen();
    const BlockDigest near = co_await write(block_size, 'a'), last = co_await write(far, 'b');
    co_await write(GiB(1).value, 0, MiB(64).value);
    co_await index_->commit(7);
    co_await reopen();
    EXPECT_EQ(index_->generation(), 7U);
    const std::array found{co_await stored(0), co_await stored(block_size), co_await stored(far)};
    EXPECT_EQ(found, (std::array{BlockDigest{}, near, last}));
    EXPECT_EQ(index_->next_used(MiB(1).value), GiB(4096).value - DigestIndex::page_range);
    EXPECT_EQ(index_->next_used(GiB(4096).value), DigestIndex::none);
  });
  struct stat file {};
  ASSERT_EQ(::stat((folder_.path() / "digests").c_str(), &file), 0);
  EXPECT_LT(Bytes(static_cast<std::uint64_t>(file.st_blocks) * 512), MiB(1));
}

TEST_F(DigestIndexTest, ScatteredWritesAndAShrinkLeaveTheNeighboursAlone) {
  run([&]() -> Task<void> {
    co_await reopen();
    const BlockDigest old = co_await write(0, 'a', MiB(2).value);
    const HashedBlocks scattered{{0, {1, 2}}, {2 * block_size, {}}};
    co_await index_->store(scattered);
    co_await index_->clear_from(4 * block_size);
    const std::vector<Extent> extents{{0, 5 * block_size}, {MiB(1).value, block_size}};
    const HashedBlocks blocks = co_await index_->read(extents);
    std::vector<BlockDigest> found;
    for (const HashedBlock& block : blocks) found.push_back(block.digest);
    EXPECT_EQ(found, (std::vector<BlockDigest>{{1, 2}, old, {}, old, {}, {}}));
  });
}

TEST_F(DigestIndexTest, AShortLastBlockIsPaddedWithZeros) {
  run([&]() -> Task<void> {
    co_await reopen();
    ByteVector padded(block_size);
    std::fill_n(padded.begin(), 512, std::byte{'a'});
    const BlockDigest digest = co_await write(0, 'a', 512);
    EXPECT_EQ(digest, digest_of(padded));
  });
}

TEST_F(DigestIndexTest, KeyedDigestsRevealNeitherKnownNorEqualBlocks) {
  run([&]() -> Task<void> {
    std::set<std::uint64_t> seen;
    for (const char* key : {"", "one", "two"}) {
      co_await reopen(key);
      const BlockDigest first = co_await write(0, 'a'), second = co_await write(block_size, 'a');
      seen.insert({first.low, second.low});
    }
    EXPECT_EQ(seen.size(), 5U);
  });
}

}  // namespace
}  // namespace dwcp::replication
