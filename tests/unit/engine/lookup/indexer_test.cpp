// The source's index on real files. The scenario internet/aged-self-indexed covers its schedule.
#include "engine/lookup/indexer.hpp"

#include <algorithm>
#include <fstream>

#include "tests/unit/engine/lookup/memory_disk.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::lookup {
namespace {

// A few blocks at the start of each segment.
class SparseDisk final : public Disks {
 public:
  static constexpr std::size_t segments = 3, blocks = 4;

  explicit SparseDisk(platform::Storage& storage) : data(storage, segments * blocks) {}
  const std::vector<Disk>& list() const override { return list_; }
  platform::Storage& index_storage() override { return data.index_storage(); }
  Task<Slice> read(std::size_t disk, std::vector<Range> ranges) override {
    for (Range& range : ranges)
      range.offset = range.offset / DigestSegment::span * blocks * block_size + range.offset % DigestSegment::span;
    return data.read(disk, std::move(ranges));
  }
  Task<Allocation> allocated(std::size_t /*disk*/, std::uint64_t /*offset*/) override {
    Allocation all{{}, list_.front().size.value};
    for (std::size_t segment = 0; segment < segments; ++segment)
      all.ranges.push_back({segment * DigestSegment::span, blocks * block_size});
    co_return all;
  }
  Task<void> close() override { co_return; }

  MemoryDisk data;

 private:
  std::vector<Disk> list_{{"sparse", GiB(1024), Bytes(segments* blocks* block_size)}};
};

class IndexerTest : public platform::native::NativeTest, public Indexing {
 public:
  platform::Storage& digest_storage() override { return platform_.storage(); }
  Task<std::vector<IndexableGuest>> indexable_guests() override { co_return guests_; }
  Task<std::vector<Key>> memory_keys(VmId /*vm*/, std::size_t /*sample*/) override { co_return memory_; }

 protected:
  IndexerTest() { own_->bytes = random_blocks(8, 9); }

  void work_until_idle() {
    run([this]() -> Task<void> {
      co_await indexer_->survey();
      for (bool has_work = true; has_work;) has_work = co_await indexer_->work();
    });
  }
  std::vector<Location> find(const std::vector<Key>& keys, std::size_t guest = 0,
                             std::size_t entries_max = table_entries_default) {
    std::shared_ptr<const BlockTable> table;
    run([&]() -> Task<void> { table = co_await load_table(platform_, *this, guests_[guest], sample_, entries_max); });
    return table->find(keys);
  }
  void sample(std::vector<Key> memory) {
    work_until_idle();
    memory_ = std::move(memory);
    run([this]() -> Task<void> { sample_ = co_await locate_sample(platform_, *this, guests_[0]); });
  }
  static Key key_in(const MemoryDisk& disk, std::size_t block) { return key_of(hash128(disk.block(block))); }

  using Locations = std::vector<Location>;
  const VmId web_{"web"};
  const std::shared_ptr<MemoryDisk> template_ = std::make_shared<MemoryDisk>(platform_.storage(), 64),
                                    own_ = std::make_shared<MemoryDisk>(platform_.storage(), 8);
  std::vector<IndexableGuest> guests_{{web_, "1", {{"vda", "template", "r", template_}, {"vdb", "own", "r", own_}}},
                                      {VmId("db"), "2", {{"vda", "template", "r", template_}}}};
  std::vector<Key> memory_{key_in(*template_, 3), key_in(*template_, 63), 77, 78};
  LocatedSample sample_;
  std::optional<Indexer> indexer_{std::in_place, platform_, *this, GiB(1)};
};

TEST_F(IndexerTest, GuestsShareTheirTemplatesDigestsButNoOthers) {
  EXPECT_FALSE(indexer_->table_for(web_, "1"));
  work_until_idle();
  EXPECT_EQ(template_->reads.size(), 1U);
  EXPECT_EQ(indexer_->status(web_).state, IndexState::ready);
  EXPECT_EQ(indexer_->status(web_).share, 0.5);
  EXPECT_TRUE(indexer_->table_for(web_, "1"));
  EXPECT_FALSE(indexer_->table_for(web_, "another guest of that name"));
  const std::vector<Key> keys{key_in(*template_, 5), key_in(*own_, 7), 0};
  EXPECT_EQ(find(keys), (Locations{5, location_of(1, 7), nowhere}));
  EXPECT_EQ(find(keys, 1), (Locations{5, nowhere, nowhere}));
}

TEST_F(IndexerTest, DigestsOutlastARestartAndAGuestsAbsence) {
  work_until_idle();
  indexer_.emplace(platform_, *this, GiB(1));
  work_until_idle();
  guests_.erase(guests_.begin());
  work_until_idle();
  EXPECT_TRUE(indexer_->table_for(web_, "1"));
  EXPECT_TRUE(std::filesystem::exists(folder_.path() / digest_file_name("own")));
  EXPECT_EQ(own_->reads.size(), 1U);
}

TEST_F(IndexerTest, OnlyChangedImagesAreReadAgainOnceTheirDigestsAreOld) {
  work_until_idle();
  own_->bytes = random_blocks(8, 10);
  guests_[0].layers[1].revision = "changed";
  work_until_idle();
  EXPECT_EQ(own_->reads.size(), 1U);
  for (const std::string& name : {digest_file_name("own"), digest_file_name("template")})
    run([&]() -> Task<void> {
      auto opened = co_await platform_.storage().open(name, platform::OpenMode::write);
      const DigestFile file(std::move(opened));
      DigestSummary summary = co_await file.read_summary();
      summary.written -= std::chrono::hours(1);
      const DigestSegment none;
      co_await file.append(none, summary);
    });
  work_until_idle();
  EXPECT_EQ(template_->reads.size(), 1U);
  EXPECT_EQ(find({key_in(*own_, 2)}), Locations{location_of(1, 2)});
}

TEST_F(IndexerTest, ReportedWritesAreIndexedWithoutAScan) {
  work_until_idle();
  const Key untouched = key_in(*template_, 3);
  template_->bytes = random_blocks(64, 11);
  own_->bytes = random_blocks(8, 10);
  report_write(web_, "vda", {40 * block_size, 1});
  report_write(web_, "vdb", {0, GiB(1).value});
  report_write(web_, "vdz", {0, 1});
  report_write(VmId("unknown"), "vda", {0, 1});
  work_until_idle();
  EXPECT_EQ(template_->reads, (std::vector<std::uint64_t>{0, 32 * block_size}));
  EXPECT_EQ(find({key_in(*template_, 40), key_in(*own_, 7), untouched, key_in(*template_, 3)}),
            (Locations{40, location_of(1, 7), 3, nowhere}));
}

TEST_F(IndexerTest, AnUpdateKeepsTheSampleValidAndIsReadWithIt) {
  sample(keys_of_pages(template_->bytes, 100));
  template_->bytes = random_blocks(64, 11);
  report_write(web_, "vda", {0, 1});
  work_until_idle();
  const std::vector<Key> added{key_in(*template_, 2), key_in(*own_, 0)};
  memory_.insert(memory_.end(), added.begin(), added.end());
  EXPECT_EQ(find(added, 0, 30), (Locations{2, nowhere}));
}

TEST_F(IndexerTest, AFailedUpdateKeepsTheDigests) {
  work_until_idle();
  own_->fails = true;
  report_write(web_, "vdb", {0, 1});
  work_until_idle();
  EXPECT_EQ(indexer_->status(web_).state, IndexState::failed);
  EXPECT_EQ(find({key_in(*own_, 7)}), Locations{location_of(1, 7)});
}

TEST(ChangedBlocks, ABusySegmentDoesNotStarveTheOthers) {
  constexpr std::uint64_t granule = ChangedBlocks::granule, span = DigestSegment::span;
  ChangedBlocks changed;
  changed.add({span - 3 * granule, 3 * granule + 1});
  EXPECT_EQ(changed.take(Bytes(2 * granule)).at(0).end(), span - granule);
  EXPECT_EQ(changed.take(MiB(1)).at(0).end(), span + granule);
  EXPECT_EQ(changed.take(Bytes(1)).at(0).end(), span);
  EXPECT_TRUE(changed.empty());
}

TEST_F(IndexerTest, ATableForLargeDisksHoldsOnlyWhatIsInMemoryAndEdgesNearIt) {
  work_until_idle();
  const auto edge = [](const MemoryDisk& disk) { return short_edge(edges_of(disk.block(1), 0).tail); };
  EXPECT_EQ(find({memory_[0], memory_[1], 77, key_in(*template_, 4), edge(*template_), edge(*own_)}, 0, 100),
            (Locations{3, 63, nowhere, nowhere, 1, nowhere}));
}

TEST_F(IndexerTest, OfHugeDisksOnlySampledSegmentsAreReadWhileTheyHoldTheMemory) {
  sample(keys_of_pages(template_->bytes, 100));
  const Key elsewhere = key_in(*own_, 0);
  memory_.push_back(elsewhere);
  EXPECT_EQ(find({memory_[9], elsewhere}, 0, 30), (Locations{9, nowhere}));
  EXPECT_EQ(find({memory_[9], elsewhere}, 0, 100), (Locations{9, location_of(1, 0)}));
  for (std::size_t block = 1; block < 8; ++block) memory_.push_back(key_in(*own_, block));
  EXPECT_EQ(find({memory_[9], elsewhere}, 0, 30), (Locations{9, location_of(1, 0)}));
}

TEST_F(IndexerTest, ASampleOfAYoungGuestDoesNotLimitTheTable) {
  sample({key_in(*template_, 3), 76, 77, 78});
  memory_[1] = key_in(*own_, 2);
  EXPECT_EQ(find({memory_[0], memory_[1]}, 0, 30), (Locations{3, location_of(1, 2)}));
}

TEST_F(IndexerTest, ASampleOfReplacedDigestsIsIgnored) {
  const auto disk = std::make_shared<SparseDisk>(platform_.storage());
  guests_ = {{web_, "1", {{"vda", "image", "r", disk}}}};
  sample({key_in(disk->data, 9)});
  std::filesystem::remove(folder_.path() / digest_file_name("image"));
  guests_[0].layers[0].contents = template_;
  work_until_idle();
  memory_ = {key_in(*template_, 40)};
  EXPECT_EQ(find(memory_, 0, 3), Locations{40});
}

TEST_F(IndexerTest, AScanContinuesAfterARestart) {
  const auto disk = std::make_shared<SparseDisk>(platform_.storage());
  guests_ = {{web_, "1", {{"vda", "sparse", "r", disk}}}};
  LayerScan interrupted(platform_, platform_.storage(), guests_[0].layers[0]);
  run([&]() -> Task<void> { co_await interrupted.step(Bytes((SparseDisk::blocks + 1) * block_size)); });
  EXPECT_FALSE(interrupted.is_done());
  work_until_idle();
  EXPECT_EQ(std::ranges::count(disk->data.reads, 0U), 1);
  EXPECT_EQ(find(keys_of_pages(disk->data.bytes, 100)),
            (Locations{0, 1, 2, 3, 65536, 65537, 65538, 65539, 131072, 131073, 131074, 131075}));
}

TEST_F(IndexerTest, DamageAnywhereIsFoundAndRebuilt) {
  work_until_idle();
  const auto path = folder_.path() / digest_file_name("own");
  const auto size = static_cast<std::streamoff>(std::filesystem::file_size(path));
  for (std::streamoff at = 0; at < size + 8; at += 4) {
    if (at > size)
      std::filesystem::resize_file(path, 100);
    else
      std::fstream(path).seekp(std::min(at, size - 4)) << "flaw";
    EXPECT_THROW(find({}), Error) << at;
    work_until_idle();
    EXPECT_EQ(find({key_in(*own_, 7)}), Locations{location_of(1, 7)}) << at;
  }
  std::filesystem::remove_all(path.parent_path());
  work_until_idle();
  EXPECT_EQ(find({key_in(*own_, 7)}), Locations{location_of(1, 7)});
}

TEST_F(IndexerTest, AnUnreadableImageFailsOnlyItsGuest) {
  own_->fails = true;
  work_until_idle();
  EXPECT_EQ(indexer_->status(web_).state, IndexState::failed);
  EXPECT_TRUE(indexer_->table_for(web_, "1"));
  EXPECT_EQ(find({key_in(*template_, 5), key_in(*own_, 7)}), (Locations{5, nowhere}));
  EXPECT_EQ(indexer_->status(VmId("db")).state, IndexState::ready);
}

TEST(BlockTable, ClusteredKeysAreMissedButNeverConfused) {
  BlockTable table(2000);
  Entries entries;
  std::vector<Key> keys;
  for (Location location = 0; location < 1000; ++location) {
    keys.push_back((Key{1} << key_bits) - 1 - location);
    entries.emplace_back(keys.back(), location);
  }
  table.insert(entries);
  const std::vector<Location> found = table.find(keys);
  for (Location location = 0; location < found.size(); ++location)
    EXPECT_TRUE(found[location] == location || (location > 100 && found[location] == nowhere)) << location;
}

}  // namespace
}  // namespace dwcp::lookup
