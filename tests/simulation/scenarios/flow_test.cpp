// Scenarios in flow fidelity: the same outcome as with packets, at a small part of the events.
#include <gmock/gmock.h>

#include "tests/paths.hpp"
#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

class Flow : public RunTest {};

TEST_F(Flow, AMigrationTakesAboutAsLongAsWithPackets) {
  EXPECT_EQ(run_scenarios(options({"fidelity=packet"})), RunOutcome::passed);
  const auto packet = result();
  EXPECT_EQ(run_scenarios(options({"fidelity=flow"})), RunOutcome::passed);
  const auto flow = result();
  EXPECT_EQ(packet.fidelity, "packet");
  EXPECT_EQ(flow.fidelity, "flow");
  const double expected = to_seconds(packet.migrations.at(0).total_time);
  EXPECT_NEAR(to_seconds(flow.migrations.at(0).total_time), expected, 0.1 * expected);
  EXPECT_LT(flow.events, packet.events);
  EXPECT_EQ(flow.metric("memory.wrong_pages"), 0);
}

TEST_F(Flow, TheSameSeedGivesTheSameEventsByteForByte) {
  run_scenarios(options({"fidelity=flow"}));
  const std::string first = events();
  run_scenarios(options({"fidelity=flow"}));
  EXPECT_EQ(events(), first);
  auto another = options({"fidelity=flow"});
  another.seed = 2;
  run_scenarios(another);
  EXPECT_NE(events(), first);
}

// Of a guest that writes while it moves, over a line that is its bottleneck.
TEST_F(Flow, OnePageStandsForManyThatAreLikeIt) {
  const std::vector<std::string> world{"fidelity=flow", "duration=10min", "topology.links.path.rate=50Mbit/s",
                                       "vms.guest.memory=256MiB",
                                       "vms.guest.dirty={pattern: zipf, rate: 1MB/s, working_set: 64MiB}"};
  EXPECT_EQ(run_scenarios(options(world)), RunOutcome::passed);
  const auto all = result();
  auto sampled = world;
  sampled.push_back("one_page_in=8");
  EXPECT_EQ(run_scenarios(options(sampled)), RunOutcome::passed);
  const auto few = result();
  EXPECT_EQ(few.fidelity, "flow 1:8");
  EXPECT_EQ(few.metric("memory.wrong_pages"), 0);
  const auto near = [](double value, double wanted) { EXPECT_NEAR(value, wanted, 0.1 * wanted); };
  near(to_seconds(few.migrations.at(0).total_time), to_seconds(all.migrations.at(0).total_time));
  near(*few.metric("hde.bytes_in"), *all.metric("hde.bytes_in"));
  near(*few.metric("hde.bytes_out"), *all.metric("hde.bytes_out"));
  near(*few.metric("link.bytes of path"), *all.metric("link.bytes of path"));
}

TEST_F(Flow, WhateverFailsAVmSurvives) {
  auto chaos = options({"fidelity=flow"});
  chaos.files = {source_path("scenarios/chaos/random-faults.yaml")};
  chaos.seeds = std::pair<std::uint64_t, std::uint64_t>(1, 20);
  EXPECT_EQ(run_scenarios(chaos), RunOutcome::passed);
}

TEST_F(Flow, ALiveWorldHasNone) {
  EXPECT_THROW(run_scenarios(options({"world=live", "fidelity=flow"})), Error);
  EXPECT_FALSE(std::filesystem::exists(out_));
}

}  // namespace
}  // namespace dwcp::scenarios
