// Plans that keep rules, made of what a cluster says.
#include <gmock/gmock.h>

#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/plan.hpp"

namespace dwcp::node {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

ClusterHost host_standing_in(std::string name, std::string site, std::string rack, Bytes free = GiB(32)) {
  HostFigures figures;
  figures.ready = true;
  figures.processors = 8;
  figures.memory = GiB(64);
  figures.memory_free = free;
  figures.place = {std::move(site), std::move(rack), {}};
  return {.name = std::move(name), .presence = Presence::alive, .figures = std::move(figures)};
}
ClusterGuest guest_standing_on(std::string host, std::string name) {
  return {.uuid = "u-" + name, .name = std::move(name), .host = std::move(host), .memory = GiB(4), .vcpus = 1};
}

ClusterState three_racks() {
  ClusterState state;
  state.hosts = share<ClusterHost>({host_standing_in("a", "paris", "r1"), host_standing_in("b", "paris", "r1"),
                                    host_standing_in("c", "paris", "r2"), host_standing_in("d", "lyon", "r1"),
                                    host_standing_in("e", "lyon", "r3")});
  state.guests = share<ClusterGuest>(
      {guest_standing_on("a", "db-1"), guest_standing_on("b", "web"), guest_standing_on("c", "db-2")});
  return state;
}

TEST(GuestRules, PlansKeepThem) {
  const ClusterState state = three_racks();
  const GuestRules rules{{1, "spread db-* over racks"}};
  const Plan rack = plan_rack_evacuation(state, "paris/r1", rules);
  EXPECT_THAT(rack.emptied, ElementsAre("a", "b"));
  EXPECT_EQ(rack.subject, "rack paris/r1");
  ASSERT_EQ(rack.moves.size(), 2u);
  EXPECT_EQ(rack.moves[0].guest + rack.moves[0].to, "db-1d");
  EXPECT_THAT(rack.moves[0].elsewhere, HasSubstr("'spread db-* over racks' rules out c"));
  EXPECT_EQ(rack.moves[1].guest + rack.moves[1].to, "webc");
  EXPECT_THROW(plan_rack_evacuation(state, "r1", rules), Error) << "two sites have one";
  EXPECT_THROW(plan_rack_evacuation(state, "r9", rules), Error);
  EXPECT_EQ(plan_site_evacuation(state, "paris", rules).moves.size(), 3u);
  EXPECT_THROW(plan_site_evacuation(state, "", rules), Error);
}

TEST(GuestRules, WhoIsUnderWayCountsAtBothHosts) {
  ClusterState state = three_racks();
  std::vector<ClusterGuest> guests = *state.guests;
  guests[1] = guest_standing_on("b", "db-3");
  guests[1].migration = "b.1.1";
  state.guests = share(std::move(guests));
  state.migrations =
      share<ClusterMigration>({{.id = "b.1.1", .guest = "db-3", .uuid = "u-db-3", .from = "b", .to = "d"}});
  const GuestRules rules{{1, "spread db-* over racks"}};
  EXPECT_EQ(plan_evacuation(state, "a", rules).moves.at(0).to, "b") << "its own rack, where db-3 still is";
  const FleetView view = fleet_view(state, rules);
  EXPECT_EQ(view.fleet.hosts[view.host("d")].free, GiB(28)) << "its migration waits";
  EXPECT_THAT(broken_rules(state, rules), ElementsAre(HasSubstr("db-1, db-3 are in r1")));
}

// The time of a guest has come, and things are not as they were.
TEST(GuestRules, AMoveIsLookedAtAgainWhenItBegins) {
  const ClusterState state = three_racks();
  const PlannedMove move{.guest = "db-1", .uuid = "u-db-1", .from = "a", .to = "c", .why = "as planned"};
  EXPECT_EQ(next_host(state, {}, move, {}).why, "as planned");
  EXPECT_NE(next_host(state, {{1, "apart db-*"}}, move, {}).to, "c");
  EXPECT_EQ(next_host(state, {{1, "spread db-* over racks"}, {2, "keep db-* in paris"}}, move, {}).to, "b");
  EXPECT_EQ(next_host(state, {}, move, {"c"}).to, "b");
  EXPECT_THAT(next_host(state, {{1, "keep db-* in r2"}}, move, {"c"}).why, HasSubstr("c rejected it"));
}

}  // namespace
}  // namespace dwcp::node
