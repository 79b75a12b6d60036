// What is pruned when, in buckets that are full or refuse deletions.
#include "engine/archive/retention.hpp"

#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

TEST(ArchiveRetention, AStepOfTheWallClockNeitherDeletesNorKeepsAPoint) {
  for (const std::chrono::days step : {std::chrono::days(400), std::chrono::days(-400)})
    for (const bool restarts : {false, true})
      with_rig([&](Rig& rig) -> Task<void> {
        rig.keep = 330s;
        co_await rig.add_points(4);
        rig.clock.step = step;
        if (restarts) co_await rig.start_agent();
        co_await rig.timeline().refresh();
        co_await rig.add_points(2);
        co_await rig.expect(1, 2, 3, 4, 5, 6);
        co_await rig.add_points(2);
        co_await rig.expect(3, 4, 5, 6, 7, 8);
        const Summary summary = co_await find_guest(rig.client(), "");
        EXPECT_EQ(choose_point(summary, {}).sequence, 8U);
        EXPECT_EQ(choose_point(summary, {}, 4).sequence, 4U);
      });
}

TEST(ArchiveRetention, ARetentionThatIsRaisedDuringAnUploadKeepsTheOldPoints) {
  with_rig([&](Rig& rig) -> Task<void> {
    co_await rig.add_points(4);
    rig.keep = 1s;
    rig.agent->source.on_written = [&rig](const std::string&, replication::Extent) { rig.keep = week; };
    co_await rig.add_points(1);
    co_await rig.expect(1, 2, 3, 4, 5);
  });
}

TEST(ArchiveRetention, ThreePointsStayWhateverTheirAge) {
  with_rig([](Rig& rig) -> Task<void> {
    rig.keep = 1s;
    co_await rig.add_points(5);
    co_await rig.expect(3, 4, 5);
    EXPECT_EQ(rig.store->names("/points/").size(), 3U);
  });
}

TEST(ArchiveRetention, ThinningSparesTheOldestTheNewestAndPinnedPoints) {
  Point point;
  for (Sequence sequence = 1; sequence <= 1000; ++sequence) {
    point.catalog.push_back({sequence, {}, false, sequence * 1min});
    apply_retention(point, week, {17});
  }
  EXPECT_EQ(point.catalog.size(), points_max);
  for (const Sequence sequence : {1U, 17U, 998U, 999U, 1000U}) EXPECT_TRUE(point.lists(sequence)) << sequence;
}

TEST(ArchiveRetention, PointsOfVersionOneCountAsYoungWhereTheirTimesDisagree) {
  Point point;
  for (const int time : {1000, 1060, 9000, 500, 1200})
    point.catalog.push_back({point.sequence() + 1, WallTime(std::chrono::seconds(time))});
  const std::vector<PointEntry> catalog = parse_point(serialize(point)).value().catalog;
  std::vector<Duration> ages;
  for (const PointEntry& entry : catalog) ages.push_back(catalog.back().clock - entry.clock);
  EXPECT_THAT(ages, testing::ElementsAre(200s, 140s, 0s, 0s, 0s));
}

TEST(ArchiveRetention, APinOutlivesAStepOfTheClockButNotItsReader) {
  with_rig([](Rig& rig) -> Task<void> {
    rig.keep = 0s;
    co_await rig.add_points(1);
    co_await write_pin(rig.agent->repository, 1);
    rig.clock.step = std::chrono::days(2);
    co_await rig.add_points(2);
    co_await rig.expect(1, 3);
    co_await rig.add_points(1, 3h);
    co_await rig.expect(4);
    EXPECT_TRUE(rig.store->names("/pins/").empty());
  });
}

TEST(ArchiveRetention, AFullBucketIsPrunedWithoutAWrite) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(12);
    rig.store->quota = rig.store->size();
    Failure failure = co_await attempt(rig.add_points(1));
    EXPECT_EQ(failure.code, Errc::storage_full);
    EXPECT_EQ(rig.store->names("/points/").size(), 12U);
    rig.keep = 10s;
    co_await rig.start_agent();
    failure = co_await attempt(rig.add_points(1));
    EXPECT_EQ(failure.code, Errc::storage_full);
    co_await rig.expect(10, 11, 12);
    co_await rig.add_points(1);
    co_await rig.expect(11, 12, 13);
    EXPECT_EQ(rig.timeline().warning(), "");
  });
}

TEST(ArchiveRetention, PacksOfFailedUploadsDoNotFillABucketForever) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    rig.store->objects[rig.uuid() + "/packs/" + name_of(PackId{2, 7})].resize(MiB(1).value);
    rig.store->quota = rig.store->size();
    unsigned failures = 0;
    for (; failures < 20 && rig.timeline().newest().sequence() == 1; ++failures) co_await attempt(rig.add_points(1));
    EXPECT_GT(failures, 10U);  // a commit that uses the pack could be in flight
    co_await rig.expect(1, 2);
  });
}

TEST(ArchiveRetention, RefusedDeletionsAreReportedAndMadeUpFor) {
  for (const auto deletes : {MemoryStore::Deletes::denied, MemoryStore::Deletes::ignored})
    with_rig([&](Rig& rig) -> Task<void> {
      rig.keep = 0s;
      rig.store->deletes = deletes;
      co_await rig.add_points(10);
      EXPECT_NE(rig.timeline().warning(), "");
      co_await rig.expect(10);
      rig.store->deletes = MemoryStore::Deletes::work;
      co_await rig.add_points(1, 1h);
      EXPECT_EQ(rig.timeline().warning(), "");
      EXPECT_EQ(rig.store->names("/points/").size(), 1U);
      EXPECT_EQ(rig.store->names("/packs/").size(), rig.timeline().newest().packs.size());
    });
}

TEST(ArchiveRetention, APointThatAFullBucketWillNotDeleteKeepsItsPacks) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(10);
    rig.store->quota = 0;
    rig.store->deletes = MemoryStore::Deletes::ignored;
    rig.store->removals = 0;
    rig.keep = 0s;
    co_await attempt(rig.add_points(1));
    EXPECT_EQ(rig.store->removals, 1U);
    EXPECT_EQ(rig.timeline().newest().catalog.size(), 10U);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
