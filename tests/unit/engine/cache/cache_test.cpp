// The store on real files, and lookups whose candidates are wrong.
#include <fstream>

#include "engine/cache/fingerprint.hpp"
#include "engine/replication/cache_lookup.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cache {
namespace {

namespace fs = std::filesystem;

// Every block of every piece is different.
Slice numbered_piece(std::uint64_t number) {
  ByteVector bytes(piece_size);
  for (std::size_t at = 0; at < piece_size; at += block_size) store_le(&bytes[at], number * piece_size + at + 1);
  return Slice::adopt(std::move(bytes));
}

class CacheTest : public platform::native::NativeTest {
 protected:
  CacheTest() { restart(); }
  void restart(Bytes capacity = capacity_min) {
    store_ = std::make_shared<Store>(platform_, platform_.storage(), capacity);
  }

  Task<void> add(std::uint64_t first, std::uint64_t count, const char* domain = "a") {
    for (std::uint64_t number = first; number < first + count; ++number) {
      const Result<Bytes> added = co_await store_->add(domain, numbered_piece(number));
      EXPECT_TRUE(added);
    }
  }

  // Transfers a piece without caching it. It must arrive intact.
  Task<void> expect_missing(std::uint64_t number, std::size_t blocks, const char* domain = "a") {
    const Slice piece = numbered_piece(number);
    const Fingerprint fingerprint = co_await fingerprint_of(platform_.compute(), piece);
    const Query query = fingerprint.query();
    const Found found = co_await store_->find(domain, query);
    const BlockMask missing = fingerprint.missing(found.reply);
    EXPECT_EQ(missing.count(), blocks) << "piece " << number;
    scatter_blocks(*found.piece, missing, gather_blocks(piece.bytes(), missing));
    EXPECT_TRUE(as_text(*found.piece) == as_text(piece.bytes()));
  }

  fs::path segment(std::uint64_t number) const { return folder_.path() / segment_path(number); }
  void damage(std::uint64_t number, std::streamoff offset) const {
    std::fstream(segment(number)).seekp(offset) << "rot";
  }
  Bytes on_disk() const {
    Bytes total{0};
    for (const auto& file : fs::directory_iterator(segment(1).parent_path())) total += Bytes(file.file_size());
    return total;
  }

  std::shared_ptr<Store> store_;
};

TEST_F(CacheTest, KeepsEachBlockOnceAcrossRestarts) {
  run([&]() -> Task<void> {
    co_await add(0, 5);
    restart();
    co_await add(3, 3);
    restart();
    for (unsigned piece = 0; piece < 6; ++piece) co_await expect_missing(piece, 0);
    co_await expect_missing(6, piece_blocks);
    EXPECT_EQ(on_disk(), MiB(6) + Bytes(2 * blocks_offset));
  });
}

TEST_F(CacheTest, EvictsTheLeastRecentlyUsedWithinItsBounds) {
  run([&]() -> Task<void> {
    for (unsigned first = 0; first < 40; first += 4) {
      co_await add(first, 4);
      co_await expect_missing(0, 0);
      EXPECT_LE(on_disk(), capacity_min);
    }
    co_await expect_missing(5, piece_blocks);
    EXPECT_LE(store_->usage().memory, KiB(56));
    EXPECT_EQ(store_->usage().stored + store_->usage().evicted, MiB(40));
    restart(MiB(8));
    co_await expect_missing(39, 0);
    EXPECT_LE(on_disk(), MiB(8));
  });
}

TEST_F(CacheTest, DomainsNeitherSeeNorFlushEachOther) {
  run([&]() -> Task<void> {
    co_await add(0, 1);
    co_await add(1, 24, "b");
    restart();
    co_await expect_missing(0, piece_blocks, "b");
    co_await store_->clear("b");
    co_await expect_missing(24, piece_blocks, "b");
    co_await expect_missing(0, 0);
    restart(Bytes(0));
    co_await store_->clear(std::nullopt);
    EXPECT_EQ(on_disk(), Bytes(0));
  });
}

TEST_F(CacheTest, DamageCausesMissesAndIsRepaired) {
  run([&]() -> Task<void> {
    restart(MiB(32));
    co_await add(0, 15);
    damage(1, blocks_offset + block_size + 99);
    damage(1, names_offset);
    damage(2, 3);
    restart(MiB(32));
    co_await expect_missing(0, 2);
    fs::resize_file(segment(3), blocks_offset + 1);
    fs::remove(segment(4));
    for (unsigned piece = 4; piece < 15; ++piece) co_await expect_missing(piece, piece_blocks);
    co_await add(0, 15);
    restart(MiB(32));
    for (unsigned piece = 0; piece < 15; ++piece) co_await expect_missing(piece, 0);
  });
}

TEST_F(CacheTest, ReportsUnwritableStorageAndRecovers) {
  run([&]() -> Task<void> {
    std::ofstream(segment(1).parent_path()) << "not a directory";
    const Result<Bytes> added = co_await store_->add("a", numbered_piece(0));
    EXPECT_FALSE(added);
    EXPECT_NE(store_->usage().problem, "");
    fs::remove(segment(1).parent_path());
    co_await add(0, 1);
    co_await expect_missing(0, 0);
    EXPECT_EQ(store_->usage().problem, "");
  });
}

TEST_F(CacheTest, ReplicationResendsABatchAfterANameCollision) {
  run([&]() -> Task<void> {
    const replication::DiskLayout disk{"vda", Bytes(piece_size - 512)};
    const std::vector<replication::Extent> extents(1, {0, piece_size});
    const auto batch = co_await replication::encode_batch(platform_.compute(), disk, extents, numbered_piece(0));
    Fingerprint cached = co_await fingerprint_of(platform_.compute(), numbered_piece(0));
    const replication::SendLookup receiver = [&](ByteVector request) -> Task<Slice> {
      EXPECT_EQ(replication::parse_lookup(request, {VmId("web"), "uuid", {disk}}).query.names, cached.query().names);
      FieldWriter out;
      put_reply(out, {~BlockMask(), cached.proof_of(~BlockMask())});
      co_return Slice::adopt(out.take());
    };
    auto rest = co_await replication::skip_cached(platform_.compute(), disk, batch, receiver);
    EXPECT_FALSE(rest);
    cached.digests[7].back() ^= std::byte{1};
    rest = co_await replication::skip_cached(platform_.compute(), disk, batch, receiver);
    EXPECT_TRUE(rest && rest->payload == batch.payload);
  });
}

}  // namespace
}  // namespace dwcp::cache
