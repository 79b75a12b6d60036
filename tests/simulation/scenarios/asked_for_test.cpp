// Whatever was asked for and did not happen fails the run, unless `expect` speaks of it.
#include <gmock/gmock.h>

#include "reports/terminal.hpp"
#include "tests/paths.hpp"
#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

class AskedFor : public RunTest {
 protected:
  reports::Result result_of(const std::string& scenario) const {
    return reports::parse_result(content_of(latest(scenario) / "result.json")).value();
  }
  RunOptions file(const std::string& name, std::vector<std::string> overrides = {}) const {
    RunOptions chosen = options(std::move(overrides));
    chosen.files = {source_path("tests/data/scenarios/") + name + ".yaml"};
    return chosen;
  }
};

TEST_F(AskedFor, AGuestThatIsLeftBehindFailsTheRun) {
  EXPECT_EQ(run_scenarios(file("left-behind")), RunOutcome::threshold_failed);
  const auto r = result_of("test/left-behind");
  EXPECT_EQ(r.verdict, reports::Verdict::failed);
  EXPECT_EQ(r.metric("evacuation.finished"), 2);
  EXPECT_EQ(r.metric("evacuation.left_behind"), 1);
  ASSERT_THAT(r.unmet, SizeIs(1));
  EXPECT_EQ(r.unmet[0].vm, "g2");
  EXPECT_THAT(r.unmet[0].detail, testing::ContainsRegex("g2 .* on a: .*16 MiB.* b.* 4 MiB"));
  const std::string shown = reports::render_result(r, reports::Style{}, "");
  EXPECT_LT(shown.find("✗ unmet requests: 1"), shown.find("a → b")) << shown;
  EXPECT_THAT(shown, HasSubstr("evacuation.left_behind == 1"));
}

TEST_F(AskedFor, WhatAThresholdSpeaksOfItDecides) {
  EXPECT_EQ(run_scenarios(file("left-behind", {"expect=[evacuation.left_behind == 1]"})), RunOutcome::passed);
  EXPECT_TRUE(result_of("test/left-behind").unmet.at(0).expected);
  EXPECT_EQ(run_scenarios(file("left-behind", {"expect=[evacuation.left_behind == 0]"})), RunOutcome::threshold_failed);
  EXPECT_EQ(run_scenarios(file("left-behind", {"expect=[vms.lost == 0]"})), RunOutcome::threshold_failed);
}

// The agent of the source is gone for good before anything is asked of it.
TEST_F(AskedFor, AMigrationThatNeverBeganFailsTheRun) {
  const std::vector<std::string> dead{"duration=5s", "faults=[{at: 5ms, kill: a}]", "events.0.at=1s"};
  auto unspoken = dead, spoken = dead;
  unspoken.push_back("expect=[vms.lost == 0]");
  spoken.push_back("expect=[migrations.not_begun == 1]");
  EXPECT_EQ(run_scenarios(options(unspoken)), RunOutcome::threshold_failed);
  EXPECT_EQ(result().migrations.at(0).outcome, "not_begun");
  EXPECT_THAT(result().unmet.at(0).detail, HasSubstr("guest never started migrating from a to b"));
  EXPECT_EQ(run_scenarios(options(spoken)), RunOutcome::passed);
}

// Without a fault nothing excuses it; a cancellation asks for it.
TEST_F(AskedFor, AMigrationThatIsRolledBackWithoutAFaultFailsTheRun) {
  const std::string slow = "topology.links.path.rate=10Mbit/s";
  const std::string busy = "vms.guest.dirty={pattern: constant, rate: 50MB/s, working_set: 8MiB}";
  const std::string picky =
      "events=[{at: 10ms, migrate: {vm: guest, to: b, policy: {not_converging: cancel, rounds_max: 2, throttle_max: "
      "0}}}]";
  EXPECT_EQ(run_scenarios(options({slow, busy, picky, "expect=[vms.lost == 0]"})), RunOutcome::threshold_failed);
  EXPECT_EQ(result().unmet.at(0).what, "rolled_back");
  EXPECT_THAT(result().unmet.at(0).detail, HasSubstr("guest still runs on a instead of b, without a fault"));
  EXPECT_EQ(run_scenarios(options({slow, busy, picky, "expect=[migrations.completed == 0]"})), RunOutcome::passed);
  EXPECT_EQ(run_scenarios(options({slow, "expect=[vms.lost == 0]",
                                   "events=[{at: 10ms, migrate: {vm: guest, to: b}}, {at: 200ms, cancel: guest}]"})),
            RunOutcome::passed);
  EXPECT_THAT(result().unmet, IsEmpty());
}

TEST_F(AskedFor, ACancellationOfNothingFailsTheRun) {
  EXPECT_EQ(run_scenarios(options({"events=[{at: 10ms, migrate: {vm: guest, to: b}}, {at: 30s, cancel: guest}]",
                                   "expect=[vms.lost == 0]"})),
            RunOutcome::threshold_failed);
  EXPECT_THAT(result().unmet.at(0).detail, HasSubstr("there was no migration of guest to cancel"));
}

// A file that a scenario names is missed before anything runs, with its place.
TEST_F(AskedFor, AFileThatIsNotThereIsMissedAtOnce) {
  try {
    run_scenarios(file("missing-trace"));
    FAIL() << "it ran";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), make_error_code(Errc::bad_scenario));
    EXPECT_THAT(error.what(), HasSubstr("missing-trace.yaml:5:59: trace: '"));
    EXPECT_THAT(error.what(), HasSubstr("typo.trace' does not exist"));
  }
}

TEST_F(AskedFor, OneAfterTheOtherIsNoFasterThanTheLine) {
  EXPECT_EQ(run_scenarios(file("one-by-one")), RunOutcome::passed);
  const auto r = result_of("test/one-by-one");
  EXPECT_GT(*r.metric("amst.goodput_bps"), 50e6);
  EXPECT_LE(*r.metric("amst.link_utilisation"), 1);
}

}  // namespace
}  // namespace dwcp::scenarios
