// Which path a connection takes, by which carrier, and for how long troubles are remembered.
#include "tests/unit/engine/amst/rig.hpp"

namespace dwcp::amst::test {
namespace {

Side with_rdma(unsigned paths) { return {.paths = paths, .features = wire::feature_rdma}; }

TEST(Paths, AreKnownByThePeersEnd) {
  Rig rig({.paths = 3});
  EXPECT_EQ(rig->paths.of(far_end(2)), 2u);
  EXPECT_EQ(rig->paths.of(far_end(7)), 0u);
}

TEST(Paths, TheNextThatMayWorkStandsInForTheHomeAndAllTakeTurnsWhenNoneDoes) {
  Rig rig({.paths = 3});
  Paths& paths = rig->paths;
  EXPECT_EQ(paths.choose(1, 1), 1u);
  paths.failed(1);
  EXPECT_EQ(paths.choose(1, 0), 2u);
  paths.failed(2);
  EXPECT_EQ(paths.choose(1, 0), 0u);
  paths.failed(0);
  for (unsigned attempt = 0; attempt < 4; ++attempt) EXPECT_EQ(paths.choose(1, attempt), (1 + attempt) % 3);
  paths.works(2);
  EXPECT_EQ(paths.choose(0, 0), 2u);
  paths.all_may_work();
  for (std::size_t home = 0; home < 3; ++home) EXPECT_EQ(paths.choose(home, 1), home);
}

TEST(Paths, OneThatFailsAgainIsLeftAloneTwiceAsLongUntilItWorks) {
  Rig rig({.paths = 2});
  const auto expect_dead_for = [&rig](Duration time) {
    rig->paths.failed(1);
    rig.pass(time - 1ns);
    rig->paths.failed(1);  // the same trouble
    EXPECT_EQ(rig->paths.choose(1, 0), 0u) << to_string(time);
    rig.pass(1ns);
    EXPECT_EQ(rig->paths.choose(1, 0), 1u) << to_string(time);
  };
  for (const Duration time : {5s, 10s, 20s, 40s, 80s, 80s}) expect_dead_for(time);
  rig->paths.works(1);
  expect_dead_for(5s);
}

TEST(Paths, RdmaNeedsBothHostsAndTheConfiguration) {
  EXPECT_TRUE(Rig(with_rdma(1))->paths.goes_by_rdma(0));
  EXPECT_FALSE(Rig()->paths.goes_by_rdma(0));
  Side forbidden = with_rdma(1);
  forbidden.config.rdma = false;
  Rig rig(forbidden);
  rig->paths.set_rdma(true);
  EXPECT_FALSE(rig->paths.goes_by_rdma(0));
  EXPECT_EQ(rig.told(), "");
}

TEST(Paths, AChangeOfMindAboutRdmaIsToldOnceAndWakesTheDialer) {
  Rig rig(with_rdma(1));
  for (const bool wanted : {false, true}) {
    rig->paths.set_rdma(wanted);
    EXPECT_EQ(rig->paths.goes_by_rdma(0), wanted);
    EXPECT_TRUE(rig.may_dial());
    rig->paths.set_rdma(wanted);
    EXPECT_FALSE(rig.may_dial());
  }
  EXPECT_EQ(rig.told(), "rdma_wanted wanted=no\nrdma_wanted wanted=yes\n");
}

TEST(Paths, RdmaThatFailsAgainRestsTwiceAsLongUnlessItHadLasted) {
  Rig rig(with_rdma(2));
  const auto expect_rest = [&rig](Duration lasted, Duration rest) {
    rig->paths.rdma_failed(1, lasted, by_the_test);
    EXPECT_EQ(rig.told(), "rdma_failed path=1 reason='cancelled: by the test' again_in_ns=" + to_string(rest) + "\n");
    rig.pass(rest - 1ns);
    EXPECT_TRUE(rig->paths.goes_by_rdma(0));
    EXPECT_FALSE(rig->paths.goes_by_rdma(1));
    rig.pass(1ns);
    EXPECT_TRUE(rig->paths.goes_by_rdma(1));
  };
  for (const Duration rest : {30s, 60s, 120s, 240s, 480s, 960s, 960s}) expect_rest(30s, rest);
  expect_rest(30s + 1ns, 30s);
  EXPECT_EQ(rig.stats().rdma_failures, 8u);
}

TEST(Paths, RdmaThatIsElsewhereIsSaidOnceForEachTryAndIsNoFailure) {
  Rig rig(with_rdma(2));
  for (const Duration rest : {30s, 60s}) {
    rig->paths.rdma_absent(1, by_the_test);
    rig.pass(rest - 1ns);
    rig->paths.rdma_absent(1, by_the_test);
    EXPECT_EQ(rig.told(), "rdma_absent path=1 reason='cancelled: by the test' again_in_ns=" + to_string(rest) + "\n");
    EXPECT_FALSE(rig->paths.goes_by_rdma(1));
    rig.pass(1ns);
  }
  EXPECT_EQ(rig.stats().rdma_failures, 0u);
}

TEST(Paths, AStreamIsWellPlacedAtHomeOrWhileThatIsDead) {
  Rig rig({.paths = 2});
  rig.join(2, 3, 1);
  rig.join(3, 5, 0);
  EXPECT_TRUE(rig->paths.is_well_placed(rig.stream(2)));
  EXPECT_FALSE(rig->paths.is_well_placed(rig.stream(3)));
  rig->paths.failed(1);
  EXPECT_TRUE(rig->paths.is_well_placed(rig.stream(3)));
}

TEST(Paths, AStreamIsWellPlacedByTheCarrierThatItsPathShouldHave) {
  Rig rig(with_rdma(2));
  rig.join(2, 0, 0, Carrier::rdma);
  rig.join(3, 2, 0);
  rig.join(4, 1, 1);
  const auto well_placed = [&rig] {
    std::string ids;
    for (const DataStream& stream : rig->streams.all())
      if (rig->paths.is_well_placed(stream)) ids += std::to_string(stream.id.value);
    return ids;
  };
  EXPECT_EQ(well_placed(), "2");
  rig->paths.rdma_absent(1, by_the_test);
  EXPECT_EQ(well_placed(), "24");
  rig->paths.set_rdma(false);
  EXPECT_EQ(well_placed(), "34");
}

TEST(Paths, ALostStreamSpeaksAgainstItsPathOrItsCarrierUnlessItWasReplaced) {
  Rig rig(with_rdma(2));
  rig.join(2, 1, 1);
  rig.join(3, 1, 1, Carrier::rdma);
  rig.lose(2);
  EXPECT_EQ(rig->paths.choose(1, 0), 1u);
  rig.lose(3);
  EXPECT_EQ(rig->paths.choose(1, 0), 1u);
  EXPECT_EQ(rig.told("rdma"), "rdma_failed path=1 reason='cancelled: by the test' again_in_ns=30 s\n");
  rig.pass(30s);
  rig.join(4, 1, 1, Carrier::rdma);
  rig.pass(30s);
  rig.lose(4);
  EXPECT_EQ(rig.told("rdma"),
            "rdma_failed path=1 reason='cancelled: by the test' again_in_ns=" + to_string(60s) + "\n");
  rig.join(5, 1, 1);
  rig.lose(5);
  EXPECT_EQ(rig->paths.choose(1, 0), 0u);
  EXPECT_EQ(rig.stats().rdma_failures, 2u);
}

TEST(Paths, TheAcceptingSideOnlyCountsWhatFailsByRdma) {
  Rig rig(with_rdma(0));
  rig.join(2, 0);
  rig.join(3, 1, 0, Carrier::rdma);
  rig.lose(2);
  rig.lose(3);
  EXPECT_EQ(rig.told("rdma"), "rdma_failed reason='cancelled: by the test'\n");
  EXPECT_EQ(rig.stats().rdma_failures, 1u);
}

}  // namespace
}  // namespace dwcp::amst::test
