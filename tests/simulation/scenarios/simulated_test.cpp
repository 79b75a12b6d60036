#include <gmock/gmock.h>

#include "tests/paths.hpp"
#include "tests/simulation/scenarios/run.hpp"

namespace dwcp::scenarios {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class Simulated : public RunTest {};

TEST_F(Simulated, AMigrationCompletes) {
  EXPECT_EQ(run_scenarios(options()), RunOutcome::passed);
  const auto r = result();
  EXPECT_EQ(r.scenario, "test/small");
  EXPECT_EQ(r.world, "sim");
  EXPECT_EQ(r.verdict, reports::Verdict::passed);
  ASSERT_EQ(r.migrations.size(), 1u);
  EXPECT_EQ(r.migrations[0].outcome, "completed");
  EXPECT_GT(r.migrations[0].bytes_guest, MiB(4));
  EXPECT_LT(r.migrations[0].bytes_wire, r.migrations[0].bytes_guest);
  EXPECT_GT(r.events, 0u);
  for (const char* metric : {"amst.goodput_bps", "amst.link_utilisation", "amst.bytes_resent", "hde.bytes_in",
                             "hde.bytes_out", "hde.class_bytes.zero", "hde.class_bytes.raw", "vms.lost", "vms.doubled",
                             "sim.events_per_second", "migration.downtime_s"})
    EXPECT_TRUE(r.metric(metric)) << metric;
  EXPECT_EQ(r.metric("vms.lost"), 0);
  EXPECT_THAT(content_of(latest() / "junit.xml"), HasSubstr("failures=\"0\""));
}

TEST_F(Simulated, TheSameSeedGivesTheSameEventsByteForByte) {
  run_scenarios(options());
  const std::string first = events();
  run_scenarios(options());
  EXPECT_EQ(events(), first);
  EXPECT_THAT(first, HasSubstr("\"event\":\"migration.ended\""));
  auto another = options();
  another.seed = 2;
  run_scenarios(another);
  EXPECT_NE(events(), first);
}

TEST_F(Simulated, FaultsFollowTheSeedToo) {
  auto chaos = options();
  chaos.files = {source_path("scenarios/chaos/random-faults.yaml")};
  const auto events_of = [&](std::uint64_t seed) {
    chaos.seed = seed;
    run_scenarios(chaos);
    return content_of(latest("chaos/random-faults") / "events.jsonl");
  };
  const std::string first = events_of(5);
  EXPECT_EQ(events_of(5), first);
  EXPECT_NE(events_of(6), first);
}

TEST_F(Simulated, AnAdapterFailsAndComesBackWhenTheLastFailureIsOver) {
  EXPECT_EQ(run_scenarios(options({"topology.hosts.a.rdma=true",
                                   "faults=[{at: 10ms, rdma_down: {host: a, for: 30ms}}, {at: 20ms, rdma_down: {host: "
                                   "a, for: 40ms}}]"})),
            RunOutcome::passed);
  std::vector<std::string> switched;
  std::istringstream lines(events());
  for (std::string line; std::getline(lines, line);)
    if (line.find("world.rdma_") != std::string::npos) switched.push_back(line);
  ASSERT_EQ(switched.size(), 2u) << events();
  EXPECT_THAT(switched[0], HasSubstr("10000000"));
  EXPECT_THAT(switched[0], HasSubstr("rdma_down"));
  EXPECT_THAT(switched[1], HasSubstr("60000000"));
  EXPECT_THAT(switched[1], HasSubstr("rdma_up"));
}

// What a guest writes decides what goes over the path, and arrives as it was.
TEST_F(Simulated, WritesAreOfTheirKinds) {
  const auto run_with = [&](const std::string& mix) {
    EXPECT_EQ(run_scenarios(options(
                  {"vms.guest.content={zero: 0%, repetitive: 0%, low_entropy: 0%, random: 100%}",
                   "topology.links.path.rate=50Mbit/s",
                   "vms.guest.dirty={pattern: zipf, rate: 4MB/s, working_set: 1MiB, changed: 100%" + mix + "}"})),
              RunOutcome::passed);
    return result();
  };
  const auto random = run_with(", writes: {random: 100%}"), counters = run_with(", writes: {counters: 100%}");
  const auto freed = run_with(", writes: {freed: 100%}");
  EXPECT_LT(counters.migrations.at(0).bytes_wire, random.migrations.at(0).bytes_wire);
  EXPECT_GT(freed.metric("hde.class_bytes.zero").value(), random.metric("hde.class_bytes.zero").value());
  for (const auto* r : {&random, &counters, &freed}) EXPECT_EQ(r->metric("memory.wrong_pages"), 0);
}

// On a path with 25 MB under way, where the buffers of a host that has memory fill it.
class ShortMemory : public Simulated {
 protected:
  reports::Result run_with(const std::string& faults) {
    EXPECT_EQ(run_scenarios(options(
                  {"topology.links.path.rate=1Gbit/s", "topology.links.path.delay=100ms", "vms.guest.memory=64MiB",
                   "vms.guest.content={zero: 0%, repetitive: 0%, low_entropy: 0%, random: 100%}",
                   "vms.guest.dirty={pattern: zipf, rate: 5MB/s, working_set: 4MiB}", "faults=" + faults})),
              RunOutcome::passed);
    return result();
  }
};

TEST_F(ShortMemory, CostsTimeAndBytesAndNothingElse) {
  const auto plenty = run_with("[]");
  EXPECT_THAT(events(), Not(HasSubstr("migration.memory_short")));
  const auto little = run_with("[{at: 0s, memory: {host: a}}, {at: 0s, memory: {host: b}}]");
  EXPECT_THAT(events(), HasSubstr("migration.memory_short"));
  EXPECT_GT(little.migrations.at(0).total_time, plenty.migrations.at(0).total_time);
  EXPECT_GT(little.migrations.at(0).bytes_wire, plenty.migrations.at(0).bytes_wire);
  EXPECT_EQ(little.metric("memory.wrong_pages"), 0);
  EXPECT_EQ(little.metric("hde.class_bytes.delta"), 0);
}

TEST_F(ShortMemory, OfTheDestinationAloneIsRepairedByTheSource) {
  const auto little = run_with("[{at: 0s, memory: {host: b, left: 64KiB}}]");
  EXPECT_EQ(little.metric("vms.lost"), 0);
  EXPECT_EQ(little.metric("memory.wrong_pages"), 0);
}

TEST_F(ShortMemory, InTheMiddleOfAMigrationIsOverWhenTheLastShortageIs) {
  run_with("[{at: 300ms, memory: {host: a, for: 400ms}}, {at: 400ms, memory: {host: a, left: 1GiB, for: 100ms}}]");
  EXPECT_THAT(events(), Not(HasSubstr("migration.memory_short")));  // it had begun
  EXPECT_THAT(events(), HasSubstr("leave 0 B of memory to the agent of a"));
  EXPECT_THAT(events(), HasSubstr("give memory back to the agent of a"));
}

// Whatever a seed draws: the migration completes or is rolled back, one host owns the guest, its memory is the same.
TEST_F(Simulated, ShortMemoryNeverLosesAGuest) {
  auto chaos = options();
  chaos.files = {source_path("scenarios/chaos/short-memory.yaml")};
  chaos.seeds = {1, 8};
  EXPECT_EQ(run_scenarios(chaos), RunOutcome::passed);
}

// Whatever a seed draws to lie about: guests between honest hosts are none the worse for it, and are judged.
TEST_F(Simulated, AHostThatLiesHarmsOnlyGuestsThatItHad) {
  auto chaos = options();
  chaos.files = {source_path("scenarios/chaos/liar.yaml")};
  chaos.seeds = {1, 10};
  EXPECT_EQ(run_scenarios(chaos), RunOutcome::passed);
  EXPECT_THAT(content_of(latest("chaos/liar") / "events.jsonl"), HasSubstr("sim.lie"));
  const auto named = reports::parse_result(content_of(latest("chaos/liar") / "result.json")).value().unjudged;
  EXPECT_TRUE(std::ranges::none_of(named, [](const reports::Unjudged& one) { return one.vm == "honest"; }));
}

TEST_F(Simulated, ABrokenThresholdFailsTheRun) {
  EXPECT_EQ(run_scenarios(options({"expect.0=migrations.completed == 2"})), RunOutcome::threshold_failed);
  EXPECT_EQ(result().verdict, reports::Verdict::failed);
  EXPECT_THAT(content_of(latest() / "junit.xml"), HasSubstr("failures=\"1\""));
}

TEST_F(Simulated, ARunThatIsNotOverInTimeIsAborted) {
  EXPECT_EQ(run_scenarios(options({"duration=50ms"})), RunOutcome::aborted);
  EXPECT_THAT(result().reason, HasSubstr("50 ms time limit"));
  EXPECT_EQ(result().migrations.at(0).outcome, "unfinished");
}

TEST_F(Simulated, AThresholdMayAbortTheRun) {
  EXPECT_EQ(run_scenarios(options({"expect.0={that: migrations.completed == 1, abort: true, after: 20ms}"})),
            RunOutcome::aborted);
  EXPECT_THAT(result().reason, HasSubstr("does not hold at 20 ms"));
}

TEST_F(Simulated, OverridesReachTheWorld) {
  run_scenarios(options({"topology.links.path.delay=100ms"}));
  const auto slow = result().migrations.at(0).total_time;
  run_scenarios(options());
  EXPECT_GT(slow, 2 * result().migrations.at(0).total_time);
}

TEST_F(Simulated, ACancelledMigrationRunsOnAtItsSource) {
  EXPECT_EQ(run_scenarios(options({"topology.links.path.rate=10Mbit/s", "expect=[migrations.rolled_back == 1]",
                                   "events=[{at: 10ms, migrate: {vm: guest, to: b}}, {at: 200ms, cancel: guest}]"})),
            RunOutcome::passed);
  EXPECT_EQ(result().migrations.at(0).outcome, "rolled_back");
}

TEST_F(Simulated, ACutOfAllPathsOnlyDelays) {
  EXPECT_EQ(run_scenarios(options({"faults=[{at: 60ms, cut: {link: all, for: 5s}}]",
                                   "expect=[migrations.completed == 1, migration.total_time_s > 5s]"})),
            RunOutcome::passed);
}

// Found by dwcp explore: such a request was under way for ever.
TEST_F(Simulated, ARequestIsOverWhenItsAgentDiesInTheSameInstant) {
  EXPECT_EQ(run_scenarios(options({"faults=[{at: 10ms, kill: {host: a, restart_after: 100ms}}]",
                                   "expect=[migrations.completed == 0, vms.lost == 0]"})),
            RunOutcome::passed);
  EXPECT_EQ(result().migrations.at(0).reason, "the agent of a ended");
}

// A hand-over that has begun has room in both journals for its end.
TEST_F(Simulated, AFullDiskStopsMigrationsBeforeTheyBeginOrNotAtAll) {
  for (const std::string host : {"a", "b"})
    for (const std::string at : {"0s", "80ms", "120ms", "140ms", "150ms", "160ms", "170ms"})
      EXPECT_EQ(run_scenarios(options({"faults=[{at: " + at + ", storage: {host: " + host + ", capacity: 0B}}]",
                                       "expect=[vms.lost == 0, vms.doubled == 0, migrations.completed == " +
                                           std::string(at == "0s" ? "0" : "1") + "]"})),
                RunOutcome::passed)
          << host << " at " << at;
}

}  // namespace
}  // namespace dwcp::scenarios
