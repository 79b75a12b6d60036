#include "bench/peers/placement/evacuation.hpp"

#include <gtest/gtest.h>

#include "bench/peers/placement/fewest.hpp"

namespace dwcp::bench::placement {
namespace {

constexpr Room gigabyte{1'000'000'000 / 1'048'576, 1};  // as near as whole MiB come

// Two racks of two hosts at 8 Gbit/s: one gigabyte takes a second.
Cluster four_hosts() {
  return {.hosts = std::vector<Room>(4, {100'000, 100}),
          .rates = std::vector<BitRate>(4, BitRate(8'000'000'000)),
          .racks = {0, 0, 1, 1},
          .guests = {}};
}
constexpr Wires plain{.at_once = 1, .each_least = std::chrono::seconds(1), .rack_share = 4};

TEST(Evacuation, TakesAsLongAsTheNarrowestLink) {
  const Cluster cluster = four_hosts();
  EXPECT_NEAR(seconds_for(cluster, plain, {{gigabyte, 0, 1}}), 2, 0.01);
  EXPECT_NEAR(seconds_for(cluster, plain, {{gigabyte, 0, 1}, {gigabyte, 0, 1}}), 4, 0.01);
  Wires wires = plain;
  wires.at_once = 2;
  EXPECT_NEAR(seconds_for(cluster, wires, {{gigabyte, 0, 1}, {gigabyte, 0, 1}}), 3, 0.01);
  EXPECT_NEAR(seconds_for(cluster, plain, {{gigabyte, 0, 3}, {gigabyte, 1, 3}}), 5, 0.01);  // half of one host's rate
  wires.each_most = BitRate(1'000'000'000);
  EXPECT_NEAR(seconds_for(cluster, wires, {{gigabyte, 0, 1}}), 9, 0.02);
}

TEST(Evacuation, OursLeaveAndHaveRoom) {
  Random random(5);
  const Cluster cluster = generated_cluster(40, 700, random);
  std::vector<Room> rooms = cluster.hosts;
  const Places at = schedule({Scheduler::random}, cluster.guests, rooms, random).value();
  std::vector<Leaving> leaving;
  for (std::size_t i = 0; i < at.size(); ++i)
    if (at[i] < 4) leaving.push_back({cluster.guests[i], at[i], at[i]});
  for (Index host = 0; host < 4; ++host) rooms[host] = {};
  const std::vector<Leaving> moves = ours(cluster, {}, leaving, rooms);
  EXPECT_LE(seconds_for(cluster, {}, moves), 1.05 * seconds_at_least(cluster, {}, leaving, rooms));
  EXPECT_EQ(moves.size(), leaving.size());
  for (const Leaving& one : moves) {
    ASSERT_TRUE(rooms[one.to].holds(one.guest));
    rooms[one.to].take(one.guest);
  }
}

TEST(Fewest, OursNeedNoMoreHostsThanWasKnown) {
  Random random(5);
  const Cluster cluster = generated_cluster(30, 600, random);
  std::vector<Room> rooms = cluster.hosts;
  const Places known = schedule({Scheduler::weigher, true}, cluster.guests, rooms, random).value();
  const Places places = after(known, itp::consolidate(fleet_of(cluster, known)));
  EXPECT_LE(hosts_in_use(places), hosts_in_use(known));
  std::vector<Room> empty = cluster.hosts;
  for (std::size_t i = 0; i < places.size(); ++i) {
    ASSERT_TRUE(empty[places[i]].holds(cluster.guests[i]));
    empty[places[i]].take(cluster.guests[i]);
  }
}

}  // namespace
}  // namespace dwcp::bench::placement
