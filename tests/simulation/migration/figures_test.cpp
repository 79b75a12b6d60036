// What is reported of a migration is what the world saw of it.
#include <gmock/gmock.h>

#include <numeric>

#include "tests/simulation/migration/two_hosts.hpp"

namespace dwcp::migration::test {
namespace {

using namespace std::chrono_literals;

class ReportedFigures : public testing::TestWithParam<Movement> {};
INSTANTIATE_TEST_SUITE_P(By, ReportedFigures,
                         testing::Values(Movement::pre_copy, Movement::carried, Movement::post_copy),
                         [](const auto& test) {
                           std::string name(name_of(test.param));
                           std::erase(name, '-');
                           return name;
                         });

TEST_P(ReportedFigures, AreThoseOfTheWorld) {
  Stage stage;
  stage.links = {sim::LinkOptions(sim::WireOptions{.rate = BitRate(100'000'000), .delay = 10ms})};
  stage.guest.memory = MiB(24);
  stage.guest.dirty = {.pattern = model::DirtyPattern::constant, .rate = BitRate(20'000'000), .working_set = MiB(2)};
  std::optional<TimePoint> stopped, runs;
  const sim::World* world = nullptr;
  stage.observer = [&](std::size_t host, GuestState state) {
    if (host == 0 && state == GuestState::paused) stopped = world->now();
    if (host == 1 && state == GuestState::running) runs = world->now();
  };
  TwoHosts hosts(stage);
  world = &hosts.world();
  const sim::Wire& wire = hosts.world().links().front()->wire(sim::Direction::forward);
  const Bytes before = wire.carried();
  const TimePoint begun = world->now();
  hosts.migrate({}, 0, GetParam());
  ASSERT_TRUE(hosts.finish());
  const Report& report = *hosts.report();
  const Duration took = world->now() - begun;
  const Bytes carried = wire.carried() - before;
  ASSERT_EQ(report.outcome, Outcome::completed) << report.reason;
  ASSERT_TRUE(stopped && runs);
  EXPECT_EQ(report.movement, GetParam());
  EXPECT_LE(report.total_time, took);
  EXPECT_GE(report.total_time + 1ms, took);
  EXPECT_GE(report.downtime, *runs - *stopped);
  EXPECT_LE(report.downtime, *runs - *stopped + 40ms) << "until its source hears of it";
  EXPECT_LE(report.transfer_time, *stopped - begun);
  const BitRate goodput = rate_of(report.bytes_acknowledged, report.transfer_time);
  EXPECT_LT(goodput, BitRate(100'000'000)) << "what the line carries";
  EXPECT_GT(goodput, BitRate(50'000'000));
  EXPECT_GT(carried, report.bytes_wire) << "with the headers of TCP and IP";
  EXPECT_LT(carried.value, report.bytes_wire.value * 11 / 10);
  EXPECT_LE(report.bytes_acknowledged, report.bytes_wire);
  EXPECT_GT(report.bytes_acknowledged * 2, report.bytes_wire) << "most of it while the guest ran";
  EXPECT_GT(report.window_peak, KiB(256));
  EXPECT_LE(report.window_peak, stage.agent.session.send_window);
  EXPECT_EQ(report.bytes_resent, Bytes(0));
  EXPECT_EQ(report.throttle_percent_max, 0u);
  EXPECT_FALSE(report.forced_stop);
  EXPECT_EQ(report.deciding, 0s);
  if (GetParam() != Movement::pre_copy) return;
  EXPECT_LE(report.downtime, report.downtime_predicted + 40ms) << "what its devices take is not known the first time";
  EXPECT_GE(report.downtime, report.downtime_predicted / 4);
  EXPECT_GE(report.rounds, 2u);
  Bytes in{0}, out{0};
  for (const auto& one : report.classes.by_class) {
    in += one.in;
    out += one.out;
  }
  EXPECT_EQ(in, report.bytes_guest);
  EXPECT_GE(in, stage.guest.memory);
  EXPECT_LE(out, report.bytes_wire);
}

}  // namespace
}  // namespace dwcp::migration::test
