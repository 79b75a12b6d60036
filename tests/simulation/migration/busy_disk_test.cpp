// What a guest has written to disks that travel is downtime until it has arrived, as is all that waits in pipes.
#include <gmock/gmock.h>

#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

constexpr BitRate narrow_line(40'000'000);

// `share`: of the line, that the guest's writes to its disk take.
Stage with_busy_disk(double share) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = narrow_line, .delay = 10ms})};
  stage.guest.memory = MiB(8);
  stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  const double blocks_of_line = static_cast<double>(bytes_in(1s, narrow_line).value) / 65536;
  stage.guest.disks = {{.name = "vda", .size = MiB(8), .filled = 1, .writes = share * blocks_of_line}};
  stage.copy_disks = true;
  return stage;
}

class BusyDisk : public ::testing::TestWithParam<Movement> {};
INSTANTIATE_TEST_SUITE_P(Movements, BusyDisk,
                         ::testing::Values(Movement::pre_copy, Movement::carried, Movement::post_copy));

TEST_P(BusyDisk, HasCaughtUpWhenTheGuestStops) {
  TwoHosts hosts(with_busy_disk(0.55));
  hosts.migrate({}, 0, GetParam());
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_FALSE(hosts.report()->forced_stop);
  EXPECT_LE(hosts.report()->downtime, Policy().downtime_max * 3 / 2);
  EXPECT_EQ(hosts.differences_at_hand_over(), 0u);
}

TEST(BusyDisks, ThatOutrunThePathAreNamedAndTheGuestRunsOn) {
  Stage stage = with_busy_disk(0.3);
  stage.guest.memory = MiB(2);
  stage.guest.disks[0].size = MiB(2);
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = narrow_line / 8, .delay = 10ms})};
  TwoHosts hosts(stage);
  hosts.migrate(UsualPolicy());
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::rolled_back);
  EXPECT_THAT(hosts.report()->reason, ::testing::HasSubstr("--sync-writes"));
  EXPECT_EQ(hosts.report()->downtime, Duration(0));
  EXPECT_EQ(hosts.count("migration.policy"), 1u);
}

TEST(PostCopyOnASlowLine, TheDevicesWaitBehindLittle) {
  Stage stage = with_busy_disk(0);
  stage.guest.disks.clear();
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = narrow_line / 4, .delay = 10ms})};
  TwoHosts hosts(stage);
  hosts.migrate({}, 0, Movement::post_copy);
  ASSERT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_LE(hosts.report()->downtime, Policy().downtime_max * 3 / 2);
}

}  // namespace
}  // namespace dwcp::migration::test
