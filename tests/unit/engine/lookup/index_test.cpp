// The index on real files.
#include <fstream>

#include "engine/lookup/index_service.hpp"
#include "tests/unit/engine/lookup/memory_disk.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::lookup {
namespace {

class BlockIndexTest : public platform::native::NativeTest {
 protected:
  static constexpr std::size_t entry_count = 20'000, small_memory = 2048;
  static Key key_for(Location location) { return key_of(hash128(FieldWriter().put(location).take())); }

  Task<void> fill(BlockIndex& index) {
    for (Location location = 0; location < entry_count; ++location) {
      index.add(Entries(1, Entry(key_for(location), location)));
      if (index.needs_publishing()) co_await index.publish();
    }
    co_await index.publish();
  }

  Task<void> expect_all(BlockIndex& index) {
    std::vector<Key> keys;
    std::vector<Location> expected;
    for (Location location = 0; location < entry_count + 500; location += 37) {
      keys.push_back(key_for(location));
      expected.push_back(location < entry_count ? location : nowhere);
    }
    const std::vector<Location> found = co_await index.find(keys);
    EXPECT_EQ(found, expected);
  }

  // Requests an index, and returns the status that ends the wait for it.
  IndexStatus build(const std::shared_ptr<MemoryDisk>& disk, const std::vector<Key>& sample) {
    IndexStatus status;
    std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
      IndexService service(platform_, scope);
      IndexRequest request{true, sample};
      do {
        status = co_await service.handle(VmId("web"), "uuid", disk, request);
        request.build = false;
        co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
      } while (status.state == IndexState::building);
    };
    run([&] { return platform::in_scope(platform_, body); });
    return status;
  }

  const std::string name_ = "lookup/test.keys";
};

TEST_F(BlockIndexTest, FindsEntriesBeyondItsMemoryAndLeavesNoFiles) {
  run([&]() -> Task<void> {
    BlockIndex index(platform_, platform_.storage(), small_memory);
    co_await fill(index);
    co_await expect_all(index);
    co_await index.compact();
    co_await expect_all(index);
    EXPECT_TRUE(std::filesystem::is_empty(folder_.path() / index_directory));
  });
}

TEST_F(BlockIndexTest, AStoredIndexOpensWithAnyAmountOfMemory) {
  run([&]() -> Task<void> {
    for (const std::size_t writer_memory : {small_memory, BlockIndex::resident_default}) {
      BlockIndex written(platform_, platform_.storage(), writer_memory);
      co_await fill(written);
      co_await written.save(name_);
      for (const std::size_t reader_memory : {std::size_t{0}, BlockIndex::resident_default}) {
        BlockIndex loaded(platform_, platform_.storage(), reader_memory);
        co_await loaded.load(name_);
        co_await expect_all(loaded);
      }
    }
  });
}

TEST_F(BlockIndexTest, DamagedEntriesAreMissesAndATruncatedFileIsRefused) {
  run([&]() -> Task<void> {
    BlockIndex written(platform_, platform_.storage());
    co_await fill(written);
    co_await written.save(name_);
    const auto path = folder_.path() / name_;
    std::fstream(path).seekp(24) << as_text(random_blocks(20, 3));
    BlockIndex damaged(platform_, platform_.storage());
    co_await damaged.load(name_);
    std::vector<Key> keys;
    for (Location location = 0; location < entry_count; ++location) keys.push_back(key_for(location));
    const std::vector<Location> found = co_await damaged.find(keys);
    for (Location location = 0; location < entry_count; ++location)
      EXPECT_TRUE(found[location] == location || found[location] == nowhere);

    std::filesystem::resize_file(path, std::filesystem::file_size(path) - 8);
    BlockIndex truncated(platform_, platform_.storage());
    const ErrorCode error = co_await platform::native::error_of(truncated.load(name_));
    EXPECT_EQ(error, Errc::checksum_mismatch);
  });
}

TEST_F(BlockIndexTest, ARequestedIndexCountsTheHitsOfASample) {
  const auto disk = std::make_shared<MemoryDisk>(platform_.storage(), 64);
  const IndexStatus status = build(disk, {key_of(hash128(disk->block(0))), 5, key_of(hash128(disk->block(63)))});
  EXPECT_EQ(status.state, IndexState::ready);
  EXPECT_EQ(status.sample_hits, 2u);
  EXPECT_NE(stored_index_name("uuid", *disk), stored_index_name("another guest", *disk));
}

TEST_F(BlockIndexTest, AnUnreadableDiskGetsNoIndex) {
  const auto disk = std::make_shared<MemoryDisk>(platform_.storage(), 64);
  disk->fails = true;
  const IndexStatus status = build(disk, {});
  EXPECT_EQ(status.state, IndexState::failed);
  EXPECT_FALSE(status.problem.empty());
  EXPECT_FALSE(std::filesystem::exists(folder_.path() / stored_index_name("uuid", *disk)));
}

}  // namespace
}  // namespace dwcp::lookup
