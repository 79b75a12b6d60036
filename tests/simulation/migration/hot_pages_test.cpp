// A guest that writes few pages often takes fewer bytes where these wait for its stop, and arrives as whole.
#include <gtest/gtest.h>

#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

struct Moved {
  Report report;
  bool spared = false;
};

Moved moved_with(Bytes hot_pages, BitRate writes, std::optional<Duration> writes_for = {}) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(100'000'000), .delay = 5ms})};
  stage.guest.memory = MiB(24);
  stage.guest.content = {.zero = 0, .repetitive = 0, .low_entropy = 0, .random = 1};
  stage.guest.changed = 1;
  stage.guest.dirty = {.pattern = model::DirtyPattern::zipf, .rate = writes, .working_set = MiB(16)};
  if (writes_for) {
    stage.guest.dirty.pattern = model::DirtyPattern::bursty;
    stage.guest.dirty.period = 100s;
    stage.guest.dirty.burst = to_seconds(*writes_for) / 100;
    stage.guest.dirty.rate =
        BitRate(static_cast<std::uint64_t>(static_cast<double>(writes.value) * stage.guest.dirty.burst));
  }
  stage.agent.encoding.hot_pages = hot_pages;
  TwoHosts hosts(stage);
  hosts.migrate({.when_not_converging = WhenNotConverging::go_on});
  EXPECT_TRUE(hosts.finish());
  EXPECT_EQ(hosts.report()->outcome, Outcome::completed) << hosts.report()->reason;
  EXPECT_EQ(hosts.wrong_pages(1), 0u);
  EXPECT_EQ(hosts.differences_at_hand_over(), 0u);
  return {*hosts.report(), hosts.count("migration.hot_pages") > 0};
}

TEST(HotPagesLast, SpareBytesOfAGuestThatWritesMuchWithinItsDowntime) {
  const BitRate much(400'000'000);
  const Moved without = moved_with(Bytes(0), much), with = moved_with(MiB(128), much);
  EXPECT_FALSE(without.spared);
  EXPECT_TRUE(with.spared);
  EXPECT_LT(with.report.bytes_wire, without.report.bytes_wire * 85 / 100);
  EXPECT_LE(with.report.downtime, without.report.downtime);
  EXPECT_FALSE(with.report.forced_stop);
}

// What was read ahead of the line is downtime, too.
TEST(HotPagesLast, OrNotAGuestThatOutrunsItsPathIsStoppedForNoLongerThanItMayBe) {
  const Report report = moved_with(Bytes(0), BitRate(800'000'000)).report;
  EXPECT_FALSE(report.forced_stop);
  EXPECT_LE(report.downtime, Policy().downtime_max * 5 / 4);
}

// No round begins any more, at which it could be seen that they fit.
TEST(HotPagesLast, DoNotKeepAGuestWaitingThatHasFallenQuiet) {
  for (const Duration writes_for : {Duration(2s), Duration(4s)}) {
    const Report report = moved_with(MiB(128), BitRate(400'000'000), writes_for).report;
    EXPECT_LT(report.total_time, 10s);
    EXPECT_LE(report.downtime, Policy().downtime_max);
  }
}

TEST(HotPagesLast, LeaveAGuestAloneThatIsSoonThere) {
  const BitRate little(20'000'000);
  const Moved with = moved_with(MiB(128), little);
  EXPECT_FALSE(with.spared);
  EXPECT_EQ(with.report.downtime, moved_with(Bytes(0), little).report.downtime);
}

}  // namespace
}  // namespace dwcp::migration::test
