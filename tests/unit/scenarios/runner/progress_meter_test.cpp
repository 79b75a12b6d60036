#include "scenarios/runner/progress_meter.hpp"

#include <gtest/gtest.h>

namespace dwcp::scenarios {
namespace {

using namespace std::chrono_literals;

class ProgressMeterTest : public testing::Test {
 protected:
  ProgressMeterTest() {
    scenario_.duration = 48h;
    scenario_.vms["small"].memory = GiB(1);
    scenario_.vms["large"].memory = GiB(9);
  }
  void start(std::vector<Event> events) {
    scenario_.events = std::move(events);
    experiment_ = std::make_unique<Experiment>(scenario_, MiB(64), MemoryEqual::Compare());
    for (const auto& [name, vm] : scenario_.vms)
      experiment_->guest_changed({0s, "a", name, migration::GuestState::running});
    meter_ = std::make_unique<ProgressMeter>(scenario_, 1, *experiment_);
    meter_->measure(0s, 0);
  }
  void migrate_small() { experiment_->report(experiment_->begin_attempt(small_, "a", 0s), 0s, {}); }
  void send_half_of_small() {
    migration::Progress half;
    half.round = 1;
    half.sent = half.remaining = MiB(512);
    experiment_->progress(experiment_->begin_attempt(small_, "a", 0s), 0s, half);
  }
  void expect_at(Duration now, double wall_s, double share, double left_s) {
    const auto progress = meter_->measure(now, wall_s);
    EXPECT_NEAR(progress.migrated, share, 1e-3);
    EXPECT_NEAR(progress.eta_s.value_or(unknown), left_s, 1e-3);
  }

  static constexpr double unknown = -1;
  MigrateEvent small_{{}, "small", "b"};
  Scenario scenario_;
  std::unique_ptr<Experiment> experiment_;
  std::unique_ptr<ProgressMeter> meter_;
};

TEST_F(ProgressMeterTest, AnEvacuationCountsWaitingVmsBySizeAndIgnoresTheIdleStart) {
  EvacuateEvent evacuate;
  evacuate.emptied = {"a"};
  start({{30s, evacuate}});
  expect_at(30s, 50, 0, unknown);
  experiment_->requests().started(0, 30s);
  for (const char* vm : {"small", "large"}) experiment_->requests().to_leave({vm, "a", 30s, {}, ""});
  migrate_small();
  expect_at(31s, 52, 0.1, 18);
}

TEST_F(ProgressMeterTest, ARebalanceCountsItsPlannedMoves) {
  start({{0s, RebalanceEvent()}});
  for (const char* vm : {"small", "large"}) experiment_->requests().to_rebalance(vm);
  migrate_small();
  expect_at(1s, 1, 0.1, 9);
  EXPECT_GT(meter_->measure(2s, 2).eta_s, 10) << "pauses between waves are part of the work";
}

TEST_F(ProgressMeterTest, WatchingAFailoverIsPartOfTheRun) {
  start({});
  const auto progress = meter_->measure(5s, 1, 15s);
  EXPECT_EQ(progress.migrated, 0.25);
  EXPECT_EQ(progress.eta_s, 3);
}

TEST_F(ProgressMeterTest, ChurnLastsUntilItsEnd) {
  ChurnEvent churn;
  churn.until = 24h;
  start({{0s, churn}});
  migrate_small();
  expect_at(6h, 10, 0.25, 30);
}

TEST_F(ProgressMeterTest, WaitingForALateEventCostsIdleTime) {
  start({{0s, small_}, {100s, StatusEvent()}});
  migrate_small();
  expect_at(10s, 60, 0.1, unknown);
  expect_at(20s, 61, 0.2, 8);
  expect_at(101s, 70, 0.99, unknown);
}

TEST_F(ProgressMeterTest, TheTimeLimitBoundsTheEstimate) {
  scenario_.duration = 10s;
  start({{0s, small_}});
  send_half_of_small();
  expect_at(8s, 4, 0.8, 1);
}

TEST_F(ProgressMeterTest, DirtiedMemoryIsStillToBeSent) {
  Dirtying& dirty = scenario_.vms["small"].dirty;
  dirty.pattern = DirtyPattern::constant;
  dirty.rate = BitRate(8'000'000'000);
  dirty.working_set = MiB(256);
  start({{0s, small_}});
  send_half_of_small();
  expect_at(1s, 4, 0.4, 6);
}

}  // namespace
}  // namespace dwcp::scenarios
