// Guests of hosts that are lost for good, in virtual time.
#include <gmock/gmock.h>

#include "tests/simulation/node/region.hpp"

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;
using test::Region;
using testing::HasSubstr;

TEST(Turns, AnEmptyHostGoesFirstAndAFullOneNever) {
  migration::HostResources room;
  room.memory = GiB(4);
  room.memory_free = GiB(4);
  EXPECT_EQ(turn_to_take(GiB(1), Bytes(0), room), Restarts::spread / 4);
  EXPECT_EQ(turn_to_take(GiB(1), GiB(1), room), Restarts::spread / 2);
  room.memory_free = GiB(1);
  EXPECT_EQ(turn_to_take(GiB(1), Bytes(0), room), Restarts::spread);
  EXPECT_EQ(turn_to_take(GiB(1), Bytes(1), room), std::nullopt);
  EXPECT_EQ(turn_to_take(GiB(1), Bytes(0), {}), Restarts::spread);
}

TEST(RestartsTest, AGuestOfALostHostStartsOnTheEmptiestOnce) {
  Region region({{"a"}, {"b"}, {"c"}}, {{"web", MiB(64)}, {"other", MiB(256)}});
  region.boot("web", "a");
  region.boot("other", "b");
  ASSERT_EQ(region.protect("web", "a").detail, "");
  EXPECT_TRUE(region.registry().guest(region.uuid("web"))->restart);
  region.lose("a");
  region.run_for(1min);
  EXPECT_TRUE(region.runners("web").empty()) << "nobody has confirmed that its host is dead";
  region.bury("a");
  ASSERT_TRUE(region.until([&] { return region.runs_on("web", "c"); }, 5s));
  region.run_for(1min);
  EXPECT_TRUE(region.runs_on("web", "c"));
  EXPECT_EQ(region.runners_max(), 1u);
  EXPECT_EQ(region.registry().guest(region.uuid("web"))->owner, NodeId("c"));
  EXPECT_FALSE(region.guests("c").report(VmId("web")).disks.front().had_two_writers);
}

TEST(RestartsTest, ManyGuestsAreSharedOutByRoom) {
  std::map<std::string, Bytes> guests;
  for (int i = 0; i < 24; ++i) guests["vm-" + std::to_string(i)] = MiB(32);
  Region region({{"a", GiB(2)}, {"b", MiB(512)}, {"c", GiB(1)}, {"shut", GiB(4), false}}, guests);
  for (const auto& [vm, memory] : guests) {
    region.boot(vm, "a");
    ASSERT_EQ(region.protect(vm, "a").detail, "");
  }
  region.run_for(20s);
  region.lose("a");
  region.bury("a");
  const auto all_run = [&] {
    return std::ranges::all_of(guests, [&](const auto& guest) { return region.runners(guest.first).size() == 1; });
  };
  ASSERT_TRUE(region.until(all_run, 10s));
  const std::size_t on_b = region.guests("b").guests().size(), on_c = region.guests("c").guests().size();
  EXPECT_EQ(on_b + on_c, guests.size());
  EXPECT_NEAR(static_cast<double>(on_c), static_cast<double>(on_b), 2) << "their processors are scarcer than memory";
  EXPECT_EQ(region.runners_max(), 1u);
}

TEST(RestartsTest, OneThatWasShutOffStaysOff) {
  Region region({{"a"}, {"b"}}, {{"web", MiB(64)}, {"plain", MiB(64)}});
  region.boot("web", "a");
  region.boot("plain", "a");
  ASSERT_EQ(region.protect("web", "a").detail, "");
  region.run_for(10s);
  region.guests("a").destroy(VmId("web"));
  region.run_for(10s);
  region.lose("a");
  region.bury("a");
  region.run_for(1min);
  EXPECT_TRUE(region.runners("web").empty());
  EXPECT_TRUE(region.runners("plain").empty()) << "it is not protected";
}

TEST(RestartsTest, AHostThatDiesBeforeItStartsAGuestLeavesItToTheNext) {
  Region region({{"a"}, {"b", MiB(256)}, {"c", GiB(4)}}, {{"web", MiB(64)}});
  region.boot("web", "a");
  ASSERT_EQ(region.protect("web", "a").detail, "");
  region.run_for(20s);
  region.lose("a");
  region.bury("a");
  const std::string id = region.uuid("web");
  ASSERT_TRUE(region.until([&] { return region.registry().guest(id)->owner == NodeId("c"); }, 10s));
  region.lose("c");
  region.run_for(10s);
  EXPECT_TRUE(region.runners("web").empty());
  region.bury("c");
  ASSERT_TRUE(region.until([&] { return region.runs_on("web", "b"); }, 10s));
  EXPECT_EQ(region.runners_max(), 1u);
}

TEST(RestartsTest, AnAgentThatIsKilledWhileItStartsAGuestGoesOn) {
  Region region({{"a"}, {"b"}}, {{"web", MiB(64)}});
  region.boot("web", "a");
  ASSERT_EQ(region.protect("web", "a").detail, "");
  region.lose("a");
  region.bury("a");
  const std::string id = region.uuid("web");
  ASSERT_TRUE(region.until([&] { return region.registry().guest(id)->owner == NodeId("b"); }, 10s));
  region.kill_agent("b");
  region.start("b");
  ASSERT_TRUE(region.until([&] { return region.runs_on("web", "b"); }, 10s));
  region.run_for(20s);
  EXPECT_EQ(region.guests("b").report(VmId("web")).runs, 1u);
}

TEST(RestartsTest, AHostThatComesBackRunsItsOwnAgainAndGivesUpWhatWasTaken) {
  Region region({{"a"}, {"b"}}, {{"web", MiB(64)}, {"db", MiB(64)}});
  for (const char* vm : {"web", "db"}) {
    region.boot(vm, "a");
    ASSERT_EQ(region.protect(vm, "a").detail, "");
  }
  region.lose("a");
  region.start("a");
  ASSERT_TRUE(region.until([&] { return region.runs_on("web", "a") && region.runs_on("db", "a"); }, 20s));
  region.lose("a");
  region.bury("a");
  ASSERT_TRUE(region.until([&] { return region.runs_on("web", "b") && region.runs_on("db", "b"); }, 20s));
  region.start("a");
  region.run_for(20s);
  EXPECT_TRUE(region.runs_on("web", "b"));
  EXPECT_EQ(region.runners_max(), 1u);
  region.boot("web", "a");  // as a host does that starts its guests by itself
  region.decide(acp::Revive{NodeId("a")});
  EXPECT_EQ(region.ask("a", [](Restarts& restarts) { return restarts.give_up_taken(); }).detail, "");
  EXPECT_TRUE(region.runs_on("web", "b"));
}

TEST(RestartsTest, TheDestinationOfAnOpenMoveIsAskedFirst) {
  Region region({{"a"}, {"b"}, {"c"}}, {{"web", MiB(64)}});
  region.boot("web", "a");
  ASSERT_EQ(region.protect("web", "a").detail, "");
  const std::string id = region.uuid("web");
  region.decide(acp::Intend{id, NodeId("a"), NodeId("b"), Epoch(7)});
  region.lose("a");
  region.bury("a");
  region.run_for(8s);
  EXPECT_TRUE(region.runners("web").empty());
  region.decide(acp::Settle{id, Epoch(7), NodeId("b"), acp::Side::destination, acp::Verdict::called_off});
  ASSERT_TRUE(region.until([&] { return region.runners("web").size() == 1; }, 5s));
}

TEST(RestartsTest, RefusesWhatCannotStartElsewhere) {
  Region region({{"a"}, {"b"}}, {{"local", MiB(64)}, {"web", MiB(64)}});
  region.boot("local", "a");
  EXPECT_THAT(region.protect("local", "a").detail, HasSubstr("disk 'vda' of guest 'local' is on local storage"));
  EXPECT_THAT(region.protect("web", "a").detail, HasSubstr("is off"));
  EXPECT_EQ(region.registry().guest(region.uuid("local")), nullptr);
}

TEST(RestartsTest, NothingIsKeptOfGuestsThatAreNotProtected) {
  Region region({{"a"}, {"b"}}, {{"web", MiB(64)}, {"db", MiB(64)}});
  for (const char* vm : {"web", "db"}) {
    region.boot(vm, "a");
    ASSERT_EQ(region.protect(vm, "a").detail, "");
  }
  const auto kept = [&] {
    RestartBook book;
    book.read(region.registry());
    return book.guests().size();
  };
  EXPECT_EQ(kept(), 2u);
  const std::string web = region.uuid("web");
  EXPECT_EQ(region.ask("b", [web](Restarts& restarts) { return restarts.unprotect(web); }).detail, "");
  EXPECT_EQ(kept(), 1u);
  region.decide(acp::Forget{region.uuid("db"), NodeId("a")});
  EXPECT_TRUE(region.until([&] { return kept() == 0; }, 3min));
}

}  // namespace
}  // namespace dwcp::node
