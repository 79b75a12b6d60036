#include "engine/mode/paths.hpp"

#include <gtest/gtest.h>

namespace dwcp::mode {
namespace {

using namespace std::chrono_literals;

const NodeId host_b("b");

Sample full(TimePoint now, Duration rtt, std::uint64_t mbit) {
  Sample s;
  s.time = now;
  s.rtt = rtt;
  s.rate = BitRate(mbit * 1'000'000);
  s.limited = false;
  s.segments = 1000;
  return s;
}

TEST(Paths, AnswerByPeer) {
  Paths paths;
  EXPECT_EQ(paths.mode(host_b), std::nullopt);
  EXPECT_EQ(paths.rate(host_b), BitRate(0));
  std::vector<Paths::Change> changes;
  for (TimePoint now{}; now < TimePoint(3s); now += 50ms)
    if (auto change = paths.add(host_b, Source(1), full(now, 200us, 9400))) changes.push_back(*change);
  ASSERT_EQ(changes.size(), 1U);
  EXPECT_EQ(changes[0].from, std::nullopt);
  EXPECT_EQ(changes[0].to, Mode::datacenter);
  EXPECT_EQ(changes[0].epoch, 1U);
  EXPECT_EQ(changes[0].reason, "datacenter: 200 us, 9.40 Gbit/s, no loss");
  EXPECT_EQ(paths.mode(host_b), Mode::datacenter);
  EXPECT_EQ(paths.rtt(host_b), 200us);
  EXPECT_EQ(paths.mode(NodeId("c")), std::nullopt);
}

TEST(Paths, SeveralMigrationsMeasureOnePathTogether) {
  Paths paths;
  for (TimePoint now{}; now < TimePoint(5s); now += 50ms)
    for (const std::uint64_t source : {1, 2, 3}) paths.add(host_b, Source(source), full(now, 200us, 400));
  EXPECT_EQ(paths.mode(host_b), Mode::datacenter);
  EXPECT_NEAR(static_cast<double>(paths.rate(host_b).value), 1.2e9, 0.1e9);
}

TEST(Paths, OneMigrationAfterTheOtherAreNotAddedUp) {
  Paths paths;
  TimePoint now{};
  for (const std::uint64_t source : {1, 2}) {
    for (int look = 0; look < 4; ++look, now += 100ms) paths.add(host_b, Source(source), full(now, 200us, 400));
    paths.leave(host_b, Source(source));
  }
  EXPECT_NEAR(static_cast<double>(paths.rate(host_b).value), 400e6, 1e6);
}

TEST(Paths, APeersOwnWishIsAboveThatForAll) {
  Paths paths({.usual = Mode::hybrid, .by_peer = {{host_b, Mode::datacenter}}});
  EXPECT_EQ(paths.mode(host_b), Mode::datacenter);
  EXPECT_EQ(paths.mode(NodeId("c")), Mode::hybrid);
  for (TimePoint now{}; now < TimePoint(5s); now += 50ms)
    EXPECT_FALSE(paths.add(host_b, Source(1), full(now, 200ms, 10)));
  EXPECT_EQ(paths.mode(host_b), Mode::datacenter);
}

TEST(Paths, ForgetThePeersThatWereNotSeenForLongest) {
  Paths paths;
  for (std::size_t i = 0; i <= Paths::peers_max; ++i)
    paths.add(NodeId("host-" + std::to_string(i)), Source(1), full(TimePoint(Duration(i)), 1ms, 10));
  EXPECT_EQ(paths.peers().size(), Paths::peers_max);
  EXPECT_EQ(paths.find(NodeId("host-0")), nullptr);
  EXPECT_NE(paths.find(NodeId("host-1")), nullptr);
}

}  // namespace
}  // namespace dwcp::mode
