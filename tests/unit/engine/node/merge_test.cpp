// What each host says of itself, put together.
#include "engine/node/state/merge.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

using testing::ElementsAre;

TimePoint second(int seconds) { return TimePoint(std::chrono::seconds(seconds)); }

ClusterGuest guest(const std::string& uuid, const std::string& host, const std::string& note = "") {
  ClusterGuest made{.uuid = uuid, .name = "n" + uuid, .host = host};
  made.note = note;
  if (!note.empty()) made.state = Running::paused;
  return made;
}

ClusterMigration moved(const std::string& uuid, const std::string& from, const std::string& to) {
  ClusterMigration made{.id = from + ".0." + uuid, .guest = "n" + uuid, .uuid = uuid, .from = from, .to = to};
  made.state = JobState::ended;
  made.outcome = "completed";
  return made;
}

HostPart part(const std::string& host, int asked, std::vector<ClusterGuest> guests,
              std::vector<ClusterMigration> migrations = {}) {
  ClusterState state;
  ClusterHost own{.name = host};
  own.presence = Presence::alive;
  own.figures = HostFigures{};
  own.known = second(asked);
  state.hosts = share<ClusterHost>({own});
  state.guests = share(std::move(guests));
  state.migrations = share(std::move(migrations));
  return {host, Presence::alive, "", second(asked), second(asked + 1), std::make_shared<const ClusterState>(state)};
}

std::vector<std::string> places(const ClusterState& state) {
  std::vector<std::string> all;
  for (const ClusterGuest& one : *state.guests) all.push_back(one.uuid + "@" + one.host);
  return all;
}

TEST(Merge, ListsAGuestOnceAtItsOwner) {
  Merger merger;
  EXPECT_THAT(places(merger.merge({part("a", 1, {guest("1", "a"), guest("2", "a", "handed over")}),
                                   part("b", 1, {guest("1", "b", "waits for the source's word"), guest("2", "b")})})),
              ElementsAre("1@a", "2@b"));
}

TEST(Merge, ACopyOnAnEdgeHostIsSplitBrain) {
  HostPart edge = part("edge", 1, {});
  edge.copies = {"1"};
  Merger merger;
  merger.merge({part("a", 1, {guest("1", "a")}), edge});
  edge.asked = second(10);
  EXPECT_THAT(merger.merge({part("a", 10, {guest("1", "a")}), edge}).guests->front().duplicates,
              testing::Contains("edge"));
}

TEST(Merge, AGuestThatHasMovedIsNeverNowhere) {
  Merger merger;
  const HostPart before = part("b", 1, {});
  merger.merge({part("a", 2, {guest("1", "a")}), before});
  // Its old host has let it go, and its migration is not over yet.
  ClusterMigration last_steps = moved("1", "a", "b");
  last_steps.state = JobState::running;
  last_steps.outcome.clear();
  const HostPart letting_go = part("a", 3, {}, {last_steps});
  EXPECT_THAT(places(merger.merge({letting_go, before})), ElementsAre("1@a"));
  // That was the old host's last word. The guest ran, and was shut down.
  Merger other;
  other.merge({part("a", 2, {guest("1", "a")}), before});
  other.merge({letting_go, part("b", 5, {guest("1", "b")})});
  EXPECT_TRUE(places(other.merge({letting_go, part("b", 7, {})})).empty());
  const HostPart after = part("a", 4, {}, {moved("1", "a", "b")});
  EXPECT_THAT(places(merger.merge({after, before})), ElementsAre("1@b"));
  EXPECT_THAT(places(merger.merge({after, before})), ElementsAre("1@b"));
  EXPECT_THAT(places(merger.merge({after, part("b", 6, {guest("1", "b")})})), ElementsAre("1@b"));
  // It was shut down there: what its old host says of the migration is no reason to believe that it runs.
  EXPECT_TRUE(places(merger.merge({part("a", 20, {}, {moved("1", "a", "b")}), part("b", 8, {})})).empty());
}

TEST(Merge, SaysOfWhoIsSilentWhatWasKnownLast) {
  Merger merger;
  HostPart silent = part("b", 1, {guest("1", "b")});
  silent.presence = Presence::suspect;
  silent.text = "timed out";
  const HostPart stranger{.host = "c", .presence = Presence::unknown, .text = "unreachable"};
  const ClusterState state = merger.merge({part("a", 9, {}), silent, stranger});
  ASSERT_EQ(state.hosts->size(), 3u);
  EXPECT_EQ((*state.hosts)[1].presence, Presence::suspect);
  EXPECT_EQ((*state.hosts)[1].text, "timed out");
  EXPECT_EQ((*state.hosts)[1].known, second(1));
  EXPECT_TRUE((*state.hosts)[1].figures);
  EXPECT_FALSE((*state.hosts)[2].figures);
  EXPECT_THAT(places(state), ElementsAre("1@b"));
}

// Where a guest has gone, what that measured counts.
TEST(Merge, KnowsHowFarHostsAreBeforeAnythingWasSentThere) {
  HostPart a = part("a", 1, {}), silent;
  silent.host = "b";
  ClusterState said = *a.said;
  said.paths = share<ClusterPath>({{.from = "a", .to = "c", .rtt = std::chrono::milliseconds(9), .text = "measured"}});
  a.said = std::make_shared<const ClusterState>(said);
  a.round_trips = {{"b", std::chrono::milliseconds(40)}, {"c", std::chrono::milliseconds(1)}};
  silent.round_trips = a.round_trips;
  Merger merger;
  const ClusterPath untried{
      .from = "a", .to = "b", .rtt = std::chrono::milliseconds(40), .text = "40 ms; nothing was sent there yet"};
  EXPECT_THAT(*merger.merge({a, silent}).paths, ElementsAre(untried, said.paths->front()));
}

TEST(Merge, BelievesNoHostThatWasCaughtToTakeGuests) {
  HostPart a = part("a", 1, {}), b = part("b", 1, {});
  b.caught = "was caught";
  Merger merger;
  const ClusterState state = merger.merge({a, b});
  EXPECT_TRUE(state.hosts->front().figures->takes_guests);
  EXPECT_EQ(state.hosts->front().text, "");
  EXPECT_FALSE(state.hosts->back().figures->takes_guests);
  EXPECT_EQ(state.hosts->back().text, "was caught");
}

TEST(Merge, KeepsListsThatSayTheSame) {
  Merger merger;
  const ClusterState one = merger.merge({part("a", 1, {guest("1", "a")})});
  const ClusterState two = merger.merge({part("a", 5, {guest("1", "a")})});
  EXPECT_EQ(one.guests, two.guests);
  EXPECT_NE(one.hosts, two.hosts);
}

TEST(Merge, FindsGuestsByUuidAndByNamesThatOneHas) {
  Merger merger;
  ClusterGuest twin = guest("2", "b");
  twin.name = "n1";
  const ClusterState state = merger.merge({part("a", 1, {guest("1", "a"), guest("3", "a")}), part("b", 1, {twin})});
  EXPECT_EQ(find_guest(state, "2").host, "b");
  EXPECT_EQ(find_guest(state, "n3").uuid, "3");
  EXPECT_THROW(find_guest(state, "n9"), Error);
  try {
    find_guest(state, "n1");
    ADD_FAILURE();
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Errc::ownership_conflict);
    EXPECT_THAT(error.detail(), testing::HasSubstr("'a' (1), 'b' (2)"));
  }
}

TEST(Migrations, SayInTheirIdsWhereTheyBegan) {
  EXPECT_EQ(host_in("host-a.5f3a91c0.17"), "host-a");
  EXPECT_EQ(host_in("a.example.org.5f3a91c0.17"), "a.example.org");
  for (const char* none : {"", "x", "x.y", ".1"}) EXPECT_EQ(host_in(none), "") << none;
}

TEST(Duplicates, IgnoreTheLastKnownGuestsOfAHostWithoutHypervisor) {
  Merger merger;
  for (const int time : {0, 3}) {
    HostPart stale = part("a", time, {guest("1", "a")});
    ClusterState said = *stale.said;
    ClusterHost host = said.hosts->front();
    host.text = "timed out";
    said.hosts = share<ClusterHost>({host});
    stale.said = std::make_shared<const ClusterState>(said);
    EXPECT_TRUE(merger.merge({stale, part("b", time, {guest("1", "b")})}).guests->at(0).duplicates.empty());
    EXPECT_TRUE(merger.in_conflict().empty());
  }
}

TEST(Duplicates, AreReportedOnceBothHostsHaveBeenAskedAgain) {
  Merger merger;
  const auto merge_at = [&](int time) {
    return merger.merge({part("a", time, {guest("1", "a")}), part("b", time, {guest("1", "b")})}).guests->at(0);
  };
  EXPECT_TRUE(merge_at(0).duplicates.empty());
  EXPECT_THAT(merger.in_conflict(), ElementsAre("a", "b"));
  EXPECT_THAT(merge_at(3).duplicates, ElementsAre("b"));
  EXPECT_TRUE(merger.in_conflict().empty());
}

}  // namespace
}  // namespace dwcp::node
