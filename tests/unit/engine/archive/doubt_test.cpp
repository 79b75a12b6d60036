// Wrong answers and damaged objects cost no intact point.
#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

using Spoil = void (*)(MemoryStore::Answer&);
constexpr std::array<Spoil, 3> spoilers{[](MemoryStore::Answer& answer) { answer.reset(); },
                                        [](MemoryStore::Answer& answer) { answer->clear(); },
                                        [](MemoryStore::Answer& answer) { answer->back() ^= std::byte{1}; }};

TEST(ArchiveDoubt, AWrongFirstDownloadOfEachObjectChangesNothing) {
  for (const Spoil spoil : spoilers)
    with_rig([&](Rig& rig) -> Task<void> {
      co_await rig.add_points(3);
      std::set<std::string> seen;
      rig.store->on_get = [&](const std::string& key, MemoryStore::Answer& answer) {
        if (answer && seen.insert(key).second) spoil(answer);
      };
      rig.store->pack_bytes = 0;
      co_await rig.start_agent();
      co_await rig.add_points(1);
      EXPECT_LT(rig.store->pack_bytes, 3 * chunk_size);
      EXPECT_EQ(rig.timeline().warning(), "");
      seen.clear();
      co_await rig.expect(1, 2, 3, 4);
    });
}

TEST(ArchiveDoubt, OneRefusalOfEachDownloadEndsNoRestore) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    std::set<std::string> seen;
    rig.store->on_get = [&](const std::string& key, MemoryStore::Answer&) {
      if (seen.insert(key).second) throw Error(Errc::refused, "access denied");
    };
    co_await rig.expect(1, 2);
  });
}

TEST(ArchiveDoubt, PointsThatWereUnreadableForAWhileAreListedAgain) {
  for (const Spoil spoil : spoilers)
    for (const Sequence first_spoiled : {1U, 3U})
      with_rig([&](Rig& rig) -> Task<void> {
        co_await rig.add_points(4);
        rig.store->on_get = [&](const std::string& key, MemoryStore::Answer& answer) {
          if (key >= rig.point_name(first_spoiled) && key <= rig.point_name(4)) spoil(answer);
        };
        co_await rig.start_agent();
        co_await rig.add_points(2);
        EXPECT_NE(rig.timeline().warning(), "");
        rig.store->on_get = nullptr;
        co_await rig.expect(1, 2, 3, 4, 5, 6);
        co_await rig.add_points(1);
        EXPECT_EQ(rig.timeline().warning(), "");
        EXPECT_EQ(rig.timeline().newest().catalog.size(), 7U);
      });
}

TEST(ArchiveDoubt, ADamagedPointAndItsPacksOutliveRetention) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(3);
    rig.flip_bit(rig.point_name(3));
    rig.keep = 0s;
    co_await rig.start_agent();
    co_await rig.add_points(9);
    co_await rig.expect(12);
    rig.flip_bit(rig.point_name(3));  // as from the bucket's older version
    co_await rig.expect(3, 12);
  });
}

TEST(ArchiveDoubt, AnIncompleteListingAtAnyStepDeletesNothing) {
  for (unsigned wrong = 0; wrong < 14; ++wrong)
    with_rig([&](Rig& rig) -> Task<void> {
      co_await rig.add_points(3);
      unsigned count = 0;
      rig.store->on_list = [&](std::vector<std::string>& keys) {
        if (count++ == wrong) keys.resize(keys.size() / 3);
      };
      co_await rig.start_agent();
      co_await rig.add_points(2);
      EXPECT_GT(count, wrong);
      EXPECT_EQ(rig.store->removals, 3U);  // the probes of conditional writes
      co_await rig.expect(1, 2, 3, 4, 5);
    });
}

TEST(ArchiveDoubt, NoPointIsCommittedWithoutItsPacks) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    rig.store->objects.erase(rig.pack_of(1));
    rig.keep = 0s;
    const Failure failure = co_await attempt(rig.add_points(1));
    EXPECT_EQ(failure.code, Errc::checksum_mismatch);
    EXPECT_EQ(rig.store->names("/points/").size(), 2U);
    co_await rig.add_points(1);
    co_await rig.expect(3);
  });
}

TEST(ArchiveDoubt, PointsThatSomebodyDeletesAreReportedAndNotListed) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(4);
    rig.store->objects.erase(rig.point_name(2));
    co_await rig.add_points(1);
    EXPECT_NE(rig.timeline().warning(), "");
    rig.store->objects.erase(rig.point_name(5));
    co_await rig.add_points(1);
    co_await rig.expect(1, 3, 4, 6);
  });
}

TEST(ArchiveDoubt, AWriterFillsAnEmptiedBucketAgain) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    rig.store->objects.clear();
    co_await rig.add_points(1);
    co_await rig.expect(3);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
