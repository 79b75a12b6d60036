// Each migration of a run is foretold at its begin, from what its source knows then.
#include <gmock/gmock.h>

#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::SizeIs;

class ForetoldRuns : public RunTest {
 protected:
  static constexpr const char* there_and_back =
      "events=[{at: 1s, migrate: {vm: guest, to: b}}, {at: 20s, migrate: {vm: guest, to: a}}, "
      "{at: 40s, migrate: {vm: guest, to: b}}]";
};

TEST_F(ForetoldRuns, KnowLittleOfTheFirstMoveAndMoreOfTheNext) {
  run_scenarios(options({there_and_back, "expect=[migrations.completed == 3]", "vms.guest.memory=32MiB"}));
  const auto moves = result().migrations;
  ASSERT_THAT(moves, SizeIs(3));
  for (const reports::MigrationResult& move : moves) ASSERT_TRUE(move.foretold) << move.to;
  const auto width = [](const reports::Foretold& said) {
    return to_seconds(said.total_time.most) / to_seconds(said.total_time.least);
  };
  const reports::Foretold &first = *moves[0].foretold, &third = *moves[2].foretold;
  EXPECT_GT(first.after, Duration(0)) << "nobody had seen the path";
  const auto sent = static_cast<double>(moves[0].bytes_wire.value);
  EXPECT_NEAR(static_cast<double>(first.wire.likely.value), sent, sent / 5) << "by a sample of its memory";
  EXPECT_EQ(third.after, Duration(0));
  EXPECT_EQ(third.known.at("again_off"), 0) << "its last move was from the other host";
  EXPECT_LT(width(third), width(first));
}

TEST_F(ForetoldRuns, KnowAPathThatWasTriedBeforeTheyBegin) {
  run_scenarios(options({"events=[{at: 1s, try_path: {from: a, to: b}}, {at: 9s, migrate: {vm: guest, to: b}}]"}));
  EXPECT_THAT(events(), testing::HasSubstr("path.tried"));
  const reports::Foretold said = result().migrations.at(0).foretold.value();
  EXPECT_EQ(said.after, Duration(0));
  EXPECT_NEAR(said.known.at("rate_p50_bps"), 150e6, 50e6);
}

TEST_F(ForetoldRuns, HaveWhatHypervisorsTake) {
  const std::string tried = "events=[{at: 1s, try_path: {from: a, to: b}}, {at: 9s, migrate: {vm: guest, to: b}}]";
  run_scenarios(
      options({tried, "topology.hosts.a={setup: 2s, switchover: 100ms}", "topology.hosts.b.switchover=100ms"}));
  const reports::MigrationResult move = result().migrations.at(0);
  EXPECT_GT(move.total_time, std::chrono::seconds(2));
  EXPECT_GT(move.downtime, std::chrono::milliseconds(100));
  EXPECT_TRUE(move.foretold.value().total_time.holds(move.total_time));
}

}  // namespace
}  // namespace dwcp::scenarios
