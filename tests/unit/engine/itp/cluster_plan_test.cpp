// Rebalancing and consolidation by the solver.
#include <gmock/gmock.h>

#include "tests/unit/engine/itp/fleets.hpp"

namespace dwcp::itp {
namespace {

using testing::ElementsAre;

// Hosts of 100 GiB and 16 CPUs, each given as the GiB of its guests.
Fleet fleet_with(const std::vector<std::vector<unsigned>>& hosts, unsigned vcpus = 1) {
  Fleet fleet;
  for (Index host = 0; host < hosts.size(); ++host) {
    fleet.hosts.push_back({.name = "h" + std::to_string(host), .memory = GiB(100), .free = GiB(100), .processors = 16});
    for (const unsigned size : hosts[host]) {
      fleet.guests.push_back({.name = "g", .host = host, .memory = GiB(size), .vcpus = vcpus});
      *fleet.hosts[host].free -= GiB(size);
    }
  }
  return fleet;
}

Fleet applied(Fleet fleet, const FleetPlan& plan) {
  EXPECT_EQ(wrong_with(fleet, plan), "");
  for (const Move& move : plan.moves) {
    *fleet.hosts[move.from].free += fleet.guests[move.guest].memory;
    *fleet.hosts[move.to].free -= fleet.guests[move.guest].memory;
    fleet.guests[move.guest].host = move.to;
  }
  return fleet;
}

std::vector<bool> used_after_packing(const Fleet& fleet) {
  return hosts_in_use(applied(fleet, consolidate(fleet)), {});
}
auto packed_count(const Fleet& fleet) { return std::ranges::count(used_after_packing(fleet), true); }

TEST(Rebalance, SwapsBusyGuestsForIdleOnes) {
  Fleet fleet = fleet_with({{31, 31}, {31, 31}}, 12);
  EXPECT_TRUE(rebalance(fleet).moves.empty());
  for (FleetGuest& guest : fleet.guests) guest.cpu_load = guest.host == 0 ? 10 : 0.1;
  const Fleet after = applied(fleet, rebalance(fleet));
  EXPECT_NE(after.guests[0].host, after.guests[1].host);
  EXPECT_NE(after.guests[2].host, after.guests[3].host);
}

TEST(Rebalance, RefillsAnEmptyHostReproduciblyAndThenRests) {
  std::vector<std::vector<unsigned>> hosts(20, std::vector<unsigned>(8, 7));
  hosts.front().clear();
  const Fleet fleet = fleet_with(hosts);
  const FleetPlan plan = rebalance(fleet);
  EXPECT_EQ(plan.moves.size(), 7U);
  for (const Move& move : plan.moves) EXPECT_EQ(move.to, 0U);
  EXPECT_EQ(places_of(applied(fleet, plan)), places_of(applied(fleet, rebalance(fleet))));
  EXPECT_TRUE(rebalance(applied(fleet, plan)).moves.empty());
}

TEST(Rebalance, MovesAffinityGroupsWhole) {
  Fleet fleet = fleet_with({{20, 20, 20, 20}, {}});
  fleet.rules = {{.kind = Rule::Kind::together, .guests = {0, 1}}, {.kind = Rule::Kind::together, .guests = {2, 3}}};
  EXPECT_EQ(applied(fleet, rebalance(fleet)).hosts[1].free, GiB(60));
}

TEST(Rebalance, CountsAnUnmeasuredGuestAsAverage) {
  Fleet fleet = fleet_with({{5, 5}, {5, 5}}, 16);
  fleet.guests[0].cpu_load = fleet.guests[1].cpu_load = 2;
  EXPECT_TRUE(rebalance(fleet).moves.empty());
}

TEST(Consolidate, FreesTheHostsWithLeastToMove) {
  const Fleet fleet = fleet_with({{10}, {20, 20}, {}, {10, 5}});
  EXPECT_THAT(used_after_packing(fleet), ElementsAre(false, true, false, false));
  EXPECT_TRUE(consolidate(applied(fleet, consolidate(fleet))).moves.empty());
}

TEST(Consolidate, MovesOthersToMakeSpace) { EXPECT_EQ(packed_count(fleet_with({{60, 10}, {70}, {28}})), 2); }

TEST(Consolidate, DrainsNoHostInPart) { EXPECT_TRUE(consolidate(fleet_with({{55}, {55}, {50, 2}})).moves.empty()); }

TEST(Consolidate, KeepsHeadroom) {
  EXPECT_EQ(packed_count(fleet_with({{45}, {45}})), 1);
  EXPECT_EQ(packed_count(fleet_with({{45}, {46}})), 2);
  EXPECT_EQ(packed_count(fleet_with({{1, 1, 1}, {1, 1}}, 16)), 2);
  Fleet fleet = fleet_with({{1, 1}, {1, 1}}, 16);
  EXPECT_EQ(packed_count(fleet), 1);
  for (FleetGuest& guest : fleet.guests) guest.cpu_load = 3.5;
  EXPECT_EQ(packed_count(fleet), 2);
}

TEST(Consolidate, UsesAnotherHostToEndOverload) {
  Fleet fleet = fleet_with({{5, 5, 5, 5}, {}, {}, {}}, 8);
  for (FleetGuest& guest : fleet.guests) guest.cpu_load = 6;
  EXPECT_EQ(packed_count(fleet), 2);
}

TEST(Consolidate, PacksAroundPinnedGuestsAndWithinSites) {
  Fleet fleet = fleet_with({{5}, {40}, {10}, {5}});
  fleet.hosts[3].site = "remote";
  fleet.rules = {{.kind = Rule::Kind::keep, .guests = {0}, .place = "h0"}};
  EXPECT_THAT(used_after_packing(fleet), ElementsAre(true, false, false, true));
}

TEST(Consolidate, KeepsAsManyHostsAsAntiAffinityNeeds) {
  Fleet fleet = fleet_with(std::vector<std::vector<unsigned>>(40, {2}));
  fleet.rules.emplace_back();
  for (Index guest = 0; guest < 25; ++guest) fleet.rules[0].guests.push_back(guest);
  EXPECT_EQ(packed_count(fleet), 25);
  EXPECT_LE(consolidate(fleet).moves.size(), 16U);
}

TEST(Consolidate, FillsOnlyOpenHosts) {
  Fleet fleet = fleet_with({{30}, {30}, {}});
  fleet.hosts[0].objection = fleet.hosts[1].objection = "takes no guests";
  EXPECT_THAT(used_after_packing(fleet), ElementsAre(false, false, true));
}

TEST(Consolidate, ContinuesAroundMigrationsInProgress) {
  Fleet fleet = fleet_with({{10, 10}, {30}});
  fleet.guests[0].may_move = false;
  fleet.guests[0].moving_to = 1;
  EXPECT_THAT(hosts_in_use(fleet, consolidate(fleet)), ElementsAre(false, true));
}

TEST(ClusterPlans, KeepEveryRuleAtEveryMoment) {
  Random random(13);
  std::size_t balanced = 0, packed = 0;
  for (int world = 0; world < 400; ++world) {
    Fleet fleet = random_fleet(random, {.hosts = 8, .guests = 12, .rules = 12});
    for (FleetHost& host : fleet.hosts) host.free = GiB(random.below(40));
    for (FleetGuest& guest : fleet.guests)
      if (world % 2 == 0) guest.cpu_load = random.uniform() * guest.vcpus;
    const FleetPlan even = rebalance(fleet), dense = consolidate(fleet);
    ASSERT_EQ(wrong_with(fleet, even) + wrong_with(fleet, dense), "") << "world " << world;
    balanced += even.moves.size();
    packed += dense.moves.size();
  }
  EXPECT_GT(balanced, 200U);
  EXPECT_GT(packed, 200U);
}

}  // namespace
}  // namespace dwcp::itp
