// An operator's checks and prunings.
#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

Numbers damaged_in(const GuestReport& report) {
  Numbers numbers;
  for (const DamagedPoint& point : report.damaged) numbers.push_back(point.sequence);
  return numbers;
}

MaintenanceRequest pruning(std::optional<Duration> keep) {
  return {.action = MaintenanceRequest::Action::prune, .keep = keep};
}

TEST(ArchiveMaintenance, ACheckDownloadsSharedDataOnce) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(6);
    const MaintenanceRequest request;
    MaintenanceReport report;
    co_await run_maintenance(rig.client(), request, report);
    EXPECT_EQ(report.guests.at(0).points, 6U);
    EXPECT_LE(report.downloaded.value, rig.store->pack_bytes);
    EXPECT_GT(report.downloaded.value, rig.store->pack_bytes * 9 / 10);
  });
}

TEST(ArchiveMaintenance, ACheckNamesExactlyThePointsThatDoNotRestore) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(7);
    rig.flip_bit(rig.pack_of(2));  // in the chunk that each point replaces
    rig.flip_bit(rig.point_name(4));
    rig.store->objects.erase(rig.point_name(5));
    MaintenanceRequest request;
    GuestReport report = co_await rig.maintain(request);
    EXPECT_THAT(damaged_in(report), testing::ElementsAre(2, 4, 5));
    EXPECT_EQ(report.points, 4U);
    EXPECT_FALSE(report.newest_damaged);

    rig.store->objects.at(rig.pack_of(6)).pop_back();
    request.quick = true;
    report = co_await rig.maintain(request);
    EXPECT_THAT(damaged_in(report), testing::ElementsAre(4, 5, 6, 7));
    EXPECT_TRUE(report.newest_damaged);
  });
}

TEST(ArchiveMaintenance, PruningWritesNothingAndTheWriterGoesOn) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(12);
    const auto before = rig.store->objects;
    const std::size_t writes = rig.store->writes;
    MaintenanceRequest request = pruning(210s);
    request.dry_run = true;
    const GuestReport planned = co_await rig.maintain(request);
    EXPECT_TRUE(rig.store->objects == before);
    request.dry_run = false;
    const GuestReport done = co_await rig.maintain(request);
    EXPECT_EQ(done.pruned.points, 8U);
    EXPECT_GT(done.pruned.packs, 0U);
    EXPECT_EQ(planned.pruned.points + planned.pruned.packs, before.size() - rig.store->objects.size());
    EXPECT_EQ(rig.store->writes, writes);
    co_await rig.add_points(1);
    EXPECT_EQ(rig.timeline().warning(), "");
    co_await rig.expect(9, 10, 11, 12, 13);
  });
}

TEST(ArchiveMaintenance, OnlyAnOperatorGivesUpAnUnreadablePoint) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(3);
    rig.flip_bit(rig.point_name(3));
    MaintenanceRequest request = pruning(0s);
    GuestReport report = co_await rig.maintain(request);
    EXPECT_FALSE(report.is_well());
    EXPECT_EQ(rig.store->names("/points/").size(), 3U);
    co_await rig.start_agent();
    co_await rig.add_points(1);
    request.keep.reset();
    request.delete_unreadable = true;
    report = co_await rig.maintain(request);
    EXPECT_EQ(report.pruned.points, 1U);
    co_await rig.add_points(1);
    EXPECT_EQ(rig.timeline().warning(), "");
    co_await rig.expect(1, 2, 4, 5);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
