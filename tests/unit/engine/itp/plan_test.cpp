// Plans for whole clusters: no rule is broken at any moment, and who can go, goes.
#include "engine/itp/plan.hpp"

#include <gmock/gmock.h>

#include "tests/unit/engine/itp/fleets.hpp"

namespace dwcp::itp {
namespace {

using testing::HasSubstr;
using Kind = Rule::Kind;

FleetHost host_in(std::string rack, Bytes free, std::string site = "") {
  static int count = 0;
  FleetHost host{.name = "h" + std::to_string(count++ % 10), .site = std::move(site), .rack = std::move(rack)};
  host.memory = GiB(64);
  host.free = free;
  host.processors = 16;
  return host;
}
FleetGuest guest_on(Index host, std::string name, Bytes memory = GiB(4)) {
  return {.name = std::move(name), .host = host, .memory = memory, .vcpus = 1};
}
// Names its hosts h0, h1, ... in their order.
Fleet fleet_of(std::vector<FleetHost> hosts, std::vector<FleetGuest> guests, std::vector<Rule> rules = {}) {
  for (std::size_t i = 0; i < hosts.size(); ++i) hosts[i].name = "h" + std::to_string(i);
  return {std::move(hosts), std::move(guests), std::move(rules)};
}
std::string way(const FleetPlan& plan) {
  std::string all;
  for (const Move& move : plan.moves)
    all += std::to_string(move.wave) + ":" + std::to_string(move.guest) + ">" + std::to_string(move.to) + " ";
  return all;
}

constexpr BitRate gigabit{1'000'000'000};

// Four guests of h0; h1 is the emptiest host by far.
Fleet with_an_empty_host() {
  return fleet_of({host_in("r1", GiB(48)), host_in("r2", GiB(64)), host_in("r1", GiB(32))},
                  {guest_on(0, "a"), guest_on(0, "b"), guest_on(0, "c"), guest_on(0, "d")});
}

TEST(FleetPlan, PrefersAHostThatHasIndexedTheGuestsDisks) {
  Fleet fleet = fleet_of({host_in("", GiB(60), "home"), host_in("", GiB(64), "home"), host_in("", GiB(16), "home")},
                         {guest_on(0, "a")});
  EXPECT_EQ(empty(fleet, {0}).moves.at(0).to, 1U);
  fleet.guests[0].indexed_on = {2};
  EXPECT_EQ(empty(fleet, {0}).moves.at(0).to, 2U);
}

TEST(FleetPlan, PrefersTheReplicaAndKeepsSiteRedundancy) {
  Fleet fleet = fleet_of({host_in("", GiB(60), "home"), host_in("", GiB(16), "home"), host_in("", GiB(24), "backup"),
                          host_in("", GiB(32), "third"), host_in("", GiB(64), "backup")},
                         {guest_on(0, "a")});
  fleet.guests[0].replica = 2;
  fleet.guests[0].replica_seeded = true;
  for (const Index expected : {1U, 2U, 3U, 4U}) {
    const Move move = empty(fleet, {0}).moves.at(0);
    EXPECT_EQ(move.to, expected);
    EXPECT_EQ(move.why.find("site redundancy") != std::string::npos, expected == 4);
    fleet.hosts[expected].objection = "is dead";
  }
}

TEST(FleetPlan, PrefersOnlyASeededReplicaWithCapacity) {
  Fleet fleet = with_an_empty_host();
  fleet.guests[0].replica = 2;
  EXPECT_EQ(way(place(fleet, 0)), "1:0>1 ");
  fleet.guests[0].replica_seeded = true;
  EXPECT_EQ(way(place(fleet, 0)), "1:0>2 ");
  fleet.hosts[2].free = GiB(5);
  EXPECT_EQ(way(place(fleet, 0)), "1:0>1 ");
}

TEST(FleetPlan, RebalancingMovesTheGuestThatHasAReplica) {
  for (const Index replicated : {0U, 1U}) {
    Fleet fleet =
        fleet_of({host_in("", GiB(32)), host_in("", GiB(64))}, {guest_on(0, "a", GiB(16)), guest_on(0, "b", GiB(16))});
    fleet.guests[replicated].replica = 1;
    fleet.guests[replicated].replica_seeded = true;
    EXPECT_EQ(way(rebalance(fleet)), "1:" + std::to_string(replicated) + ">1 ");
  }
}

TEST(FleetPlan, TheLargestGuestsBeginFirst) {
  Fleet fleet = with_an_empty_host();
  fleet.guests[2].memory = GiB(6);
  fleet.guests[0].memory = GiB(1);
  EXPECT_EQ(way(empty(fleet, {0})), "1:2>1 1:1>1 1:3>1 1:0>1 ");
}

TEST(FleetPlan, ASlowPortGetsWhatItCarriesWhileTheOthersGo) {
  Fleet fleet = with_an_empty_host();
  for (FleetHost& host : fleet.hosts) host.port = gigabit;
  EXPECT_EQ(way(empty(fleet, {0})), "1:0>1 1:1>1 1:2>1 1:3>1 ");
  fleet.hosts[1].port = gigabit / 3;
  const FleetPlan plan = empty(fleet, {0});
  EXPECT_EQ(way(plan), "1:0>1 1:1>2 1:2>2 1:3>2 ");
  EXPECT_EQ(plan.moves[1].elsewhere, "migrating to h1 would take longer");
}

TEST(FleetPlan, GuestsStayInTheirRackWhereItsUplinkIsInTheWay) {
  Fleet fleet = with_an_empty_host();
  for (FleetHost& host : fleet.hosts) host.port = gigabit;
  fleet.hosts[0].uplink = gigabit / 10;
  EXPECT_EQ(way(empty(fleet, {0})), "1:0>2 1:1>2 1:2>2 1:3>2 ");
  fleet.hosts[0].uplink.reset();
  fleet.hosts[1].uplink = gigabit / 10;
  EXPECT_EQ(way(empty(fleet, {0})), "1:0>2 1:1>2 1:2>2 1:3>2 ");
}

TEST(FleetPlan, APathIsAvoidedThatWasFoundMuchSlowerThanOthers) {
  Fleet fleet = with_an_empty_host();
  fleet.paths = {{0, 1, gigabit / 10}, {0, 2, gigabit}};
  EXPECT_EQ(way(empty(fleet, {0})), "1:0>2 1:1>2 1:2>2 1:3>2 ");
  EXPECT_EQ(way(place(fleet, 0)), "1:0>2 ");
  fleet.paths[0].is_least = true;
  EXPECT_EQ(way(place(fleet, 0)), "1:0>1 ") << "it may carry more";
  fleet.paths[0] = {0, 1, BitRate(600'000'000)};
  EXPECT_EQ(way(place(fleet, 0)), "1:0>1 ") << "measurements differ by so much";
}

TEST(FleetPlan, NoHostIsCrowdedToSaveTimeAndNoneFullerForAMoment) {
  Fleet fleet = with_an_empty_host();
  fleet.paths = {{0, 1, gigabit / 10}, {0, 2, gigabit}};
  fleet.hosts[2].free = GiB(15);
  EXPECT_EQ(way(empty(fleet, {0})), "1:0>2 1:1>2 1:2>1 1:3>1 ");
  fleet.guests[0].memory = MiB(64);
  EXPECT_EQ(way(place(fleet, 0)), "1:0>1 ");
}

TEST(FleetPlan, KeepsEveryRuleAtEveryMoment) {
  Random random(11);
  std::size_t moves = 0, waves = 0, together = 0, stay = 0;
  for (int world = 0; world < 10'000; ++world) {
    const Fleet fleet = random_fleet(random, {.hosts = 8, .guests = 16, .rules = 5});
    const FleetPlan empty_one = empty(fleet, {0}), one = place(fleet, 0), even = rebalance(fleet);
    Fleet closed = fleet;
    closed.hosts[0].objection = "is emptied";
    ASSERT_EQ(wrong_with(closed, empty_one), "") << "world " << world;
    if (fleet.guests[0].may_move) {
      ASSERT_EQ(wrong_with(fleet, one), "") << "world " << world;
    }
    ASSERT_EQ(wrong_with(fleet, even), "") << "world " << world;
    moves += empty_one.moves.size();
    stay += empty_one.stay.size();
    for (const Move& move : empty_one.moves) waves += move.wave > 1;
    for (const Rule& rule : fleet.rules) together += rule.kind == Kind::together;
    for (const Stay& left : empty_one.stay) EXPECT_NE(left.why, "");
  }
  EXPECT_GT(moves, 3000u);
  EXPECT_GT(waves, 100u);
  EXPECT_GT(together, 500u);
  EXPECT_GT(stay, 500u);
}

TEST(FleetPlan, FindsAWayWhereThereIsOne) {
  Random random(12);
  std::size_t possible = 0, impossible = 0, by_others = 0;
  for (int world = 0; world < 10'000; ++world) {
    const Fleet fleet = random_fleet(random, {.hosts = 4, .guests = 5, .rules = 2});
    Fleet closed = fleet;
    closed.hosts[0].objection = "is emptied";
    const bool can = can_be_emptied(closed, 0);
    const FleetPlan plan = empty(fleet, {0});
    EXPECT_EQ(plan.stay.empty(), can) << "world " << world;
    ++(can ? possible : impossible);
    by_others += can && !plan.moves.empty() && plan.moves.back().wave > 1;
  }
  EXPECT_GT(by_others, 20u);
  EXPECT_GT(possible, 50u);
  EXPECT_GT(impossible, 50u);
}

TEST(FleetPlan, OthersMakeRoomFirst) {
  // 8 GiB fit nowhere until the small one has left the second host.
  const FleetPlan plan = empty(fleet_of({host_in("", GiB(0)), host_in("", GiB(5)), host_in("", GiB(4))},
                                        {guest_on(0, "large", GiB(8)), guest_on(1, "small", GiB(4))}),
                               {0});
  EXPECT_EQ(way(plan), "1:1>2 2:0>1 ");
  EXPECT_THAT(plan.moves[0].why, HasSubstr("frees capacity"));
}

TEST(FleetPlan, SpreadsOverRacksAndSaysSo) {
  const Rule spread{.kind = Kind::apart, .level = Level::rack, .guests = {0, 1}, .text = "spread db-* over racks"};
  const Fleet fleet =
      fleet_of({host_in("r1", GiB(8)), host_in("r2", GiB(60)), host_in("r2", GiB(60)), host_in("r3", GiB(8))},
               {guest_on(0, "db-1"), guest_on(1, "db-2")}, {spread});
  const FleetPlan plan = empty(fleet, {0});
  ASSERT_EQ(way(plan), "1:0>3 ");
  EXPECT_THAT(plan.moves[0].elsewhere, HasSubstr("'spread db-* over racks' rules out h1, h2"));
  const FleetPlan none = empty(fleet, {0, 3});
  ASSERT_EQ(none.stay.size(), 1u);
  EXPECT_THAT(none.stay[0].why, HasSubstr("'spread db-* over racks' rules out h1, h2"));
}

TEST(FleetPlan, WhoBelongsTogetherGoesAtOnce) {
  const Rule together{.kind = Kind::together, .guests = {0, 1}, .text = "together app cache"};
  const Fleet fleet = fleet_of({host_in("", GiB(0)), host_in("", GiB(7)), host_in("", GiB(8))},
                               {guest_on(0, "app"), guest_on(0, "cache")}, {together});
  EXPECT_EQ(way(place(fleet, 0)), "1:0>2 1:1>2 ");
  EXPECT_THAT(place(fleet, 0).moves[1].why, HasSubstr("together with app"));
}

TEST(FleetPlan, StaysOnItsSiteWhileThereIsRoom) {
  const std::vector<FleetHost> hosts = {host_in("", GiB(0), "paris"), host_in("", GiB(60), "lyon"),
                                        host_in("", GiB(5), "paris")};
  EXPECT_EQ(way(empty(fleet_of(hosts, {guest_on(0, "a"), guest_on(0, "b")}), {0})), "1:0>2 1:1>1 ");
  const Rule keep{.kind = Kind::keep, .guests = {0, 1}, .place = "paris", .text = "keep * in paris"};
  EXPECT_EQ(empty(fleet_of(hosts, {guest_on(0, "a"), guest_on(0, "b")}, {keep}), {0}).stay.size(), 1u);
}

TEST(FleetPlan, EvensOutByFewMovesAndMendsRules) {
  std::vector<FleetGuest> guests;
  for (int i = 0; i < 12; ++i) guests.push_back(guest_on(0, std::to_string(i)));
  const std::vector<FleetHost> hosts = {host_in("", GiB(16)), host_in("", GiB(64)), host_in("", GiB(64))};
  const FleetPlan plan = rebalance(fleet_of(hosts, guests));
  EXPECT_GE(plan.moves.size(), 5u);
  EXPECT_LE(plan.moves.size(), 8u);
  const std::vector<FleetHost> light = {host_in("", GiB(56)), host_in("", GiB(60)), host_in("", GiB(64))};
  EXPECT_TRUE(rebalance(fleet_of(light, {guest_on(0, "a"), guest_on(0, "b"), guest_on(1, "c")})).moves.empty());
  const Rule apart{.kind = Kind::apart, .guests = {0, 1}, .text = "apart a b"};
  const FleetPlan mended = rebalance(fleet_of(light, {guest_on(0, "a"), guest_on(0, "b")}, {apart}));
  ASSERT_EQ(way(mended), "1:0>2 ");
  EXPECT_THAT(mended.moves[0].why, HasSubstr("'apart a b' is violated"));
}

}  // namespace
}  // namespace dwcp::itp
