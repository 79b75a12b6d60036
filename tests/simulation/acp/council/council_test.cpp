// Hosts of several parties that decide together, over sessions in ns-3: what a decision takes, and what happens when
// hosts go, lose what they had, or are configured wrongly.
#include <gmock/gmock.h>

#include "engine/acp/council/distances.hpp"
#include "engine/acp/council/standing.hpp"
#include "tests/simulation/acp/council/parties.hpp"

namespace dwcp::acp::test {
namespace {

using ::testing::HasSubstr;

Order ours(unsigned host, const std::string& guest, std::uint64_t epoch = 1) {
  return Claim{guest, NodeId(Parties::name(host)), Epoch(epoch)};
}

TEST(Council, AllHostsDecideAndKnowTheSame) {
  Parties parties({.others = 2});
  parties.start_all();
  for (unsigned i = 0; i < 6; ++i)
    EXPECT_EQ(parties.say(i, ours(i, "guest-" + std::to_string(i))).owner, NodeId(Parties::name(i)));
  parties.until([&] { return parties.all_know(6); }, 5s);
  EXPECT_EQ(parties.say(5, ours(5, "guest-0")).ruling, Ruling::owned);
  const ServiceStatus voter = parties.council(0).status(), other = parties.council(5).status();
  EXPECT_EQ(voter.part, Part::votes);
  EXPECT_EQ(other.part, Part::asks);
  for (const ServiceStatus& status : {voter, other}) {
    EXPECT_EQ(status.protocol, "simplex");
    EXPECT_EQ(status.may_lie, 1u);
    EXPECT_EQ(status.hosts.size(), 4u);
    EXPECT_EQ(status.hosts[2].domain, "party 2");
    EXPECT_LT(status.hosts[2].silent_for, 3s);
    EXPECT_FALSE(status.no_majority_since);
    EXPECT_EQ(status.trouble, "");
  }
}

// To the leader and to all, twice for the votes, and back to a host without a vote; with the syncs of two signatures.
TEST(Council, ADecisionTakesThreeDelays) {
  Parties parties({.one_way = 50ms, .sync = 5ms});
  parties.start_all();
  parties.say(0, ours(0, "first"));
  parties.run(5s);
  for (unsigned i = 0; i < 4; ++i) {
    Duration took{};
    parties.say(i, ours(i, "guest-" + std::to_string(i)), 30s, &took);
    EXPECT_GE(took, 110ms) << i;
    EXPECT_LE(took, 230ms) << i;
    parties.run(3s);
  }
  Duration took{};
  parties.say(4, ours(4, "of another"), 30s, &took);
  EXPECT_LE(took, 330ms);
}

TEST(Council, WhatWasAnsweredSurvivesAnyHostsPowerLoss) {
  Parties parties({.checkpoint_every = 5});
  parties.start_all();
  std::size_t guests = 0;
  for (unsigned lost = 0; lost < 5; ++lost) {
    const unsigned asks = (lost + 1) % 5;
    parties.say(asks, ours(asks, "before-" + std::to_string(lost)));
    parties.crash(lost);
    parties.say(asks, ours(asks, "without-" + std::to_string(lost)));
    parties.boot(lost);
    parties.run(1s);
    parties.say(lost, ours(lost, "after-" + std::to_string(lost)));
    guests += 3;
    parties.until([&] { return parties.all_know(guests); }, 20s);
  }
}

TEST(Council, AllAtOnceLoseTheirPowerAndNothingElse) {
  Parties parties({.checkpoint_every = 5});
  parties.start_all();
  for (unsigned i = 0; i < 12; ++i) parties.say(i % 5, ours(i % 5, "guest-" + std::to_string(i)));
  for (unsigned i = 0; i < 5; ++i) parties.crash(i);
  parties.run(1s);
  for (unsigned i = 0; i < 5; ++i) parties.boot(i);
  parties.run(1s);
  EXPECT_EQ(parties.say(4, ours(4, "guest-0")).owner, NodeId(Parties::name(0)));
  parties.until([&] { return parties.all_know(12); }, 20s);
}

TEST(Council, WithoutAQuorumNothingIsDecidedAndAllGoesOnAfterwards) {
  Parties parties({});
  parties.start_all();
  parties.say(0, ours(0, "first"));
  parties.cut(2);
  parties.say(0, ours(0, "second"));  // three of four are a quorum
  parties.cut(3);
  parties.run(8s);
  EXPECT_TRUE(parties.council(0).status().no_majority_since);
  EXPECT_TRUE(parties.council(4).status().no_majority_since);
  std::string failure;
  parties.programs[4]->spawn([&](platform::Platform&) -> Task<void> {
    try {
      co_await parties.council(4).refresh();
    } catch (const Error& error) {
      failure = error.detail();
    }
  });
  parties.until([&] { return !failure.empty(); }, 15s);
  EXPECT_EQ(failure,
            "the registry's current state is not known after 10 s: 2 of 4 voters are reachable, and a quorum needs 3");
  parties.mend(2);
  parties.mend(3);
  EXPECT_EQ(parties.say(3, ours(3, "first")).ruling, Ruling::owned);
  parties.until([&] { return parties.all_know(2); }, 20s);
}

TEST(Council, WhoComesLateBeginsWithAStateThatAQuorumHasSigned) {
  Parties parties({.voters = 7, .checkpoint_every = 10});
  for (unsigned i = 0; i < 6; ++i) parties.start(i);
  for (unsigned i = 0; i < 130; ++i) parties.say(i % 6, ours(i % 6, "guest-" + std::to_string(i)));
  parties.start(6);
  parties.start(7);
  parties.until([&] { return parties.all_know(130); }, 20s);
  parties.say(7, ours(7, "last"));
}

TEST(Council, AHostSpeaksForItselfOnly) {
  Parties parties({.certificates = true});
  parties.start_all();
  for (unsigned i = 0; i < 5; ++i)
    EXPECT_EQ(parties.say(i, ours(i, "guest-" + std::to_string(i))).owner, NodeId(Parties::name(i)));
  EXPECT_EQ(parties.objection_to(4, ours(0, "guest-0", 7)),
            "host 'host-4' cannot send a command on behalf of another host in a cluster with trust domains");
}

// Else one of them could have another one's guests taken over.
TEST(Council, NoPartyAloneHasAHostTakenForDead) {
  Parties parties({.certificates = true});
  parties.start_all();
  const Order dead = Bury{NodeId("host-2")};
  const std::string objection =
      "host 'host-2' is confirmed dead only after 2 voters report it; repeat the command on another voter";
  EXPECT_EQ(parties.objection_to(0, dead), objection);
  EXPECT_EQ(parties.objection_to(0, dead), objection);  // again, and still alone
  EXPECT_EQ(parties.objection_to(4, dead), objection);  // it has no vote
  EXPECT_FALSE(parties.council(0).known().is_dead(NodeId("host-2")));
  EXPECT_EQ(parties.objection_to(1, dead), "");
  EXPECT_TRUE(parties.council(1).known().is_dead(NodeId("host-2")));
  EXPECT_EQ(parties.objection_to(3, dead), "") << "it is already";
  EXPECT_EQ(parties.objection_to(2, Revive{NodeId("host-2")}), "");
  EXPECT_EQ(parties.objection_to(1, dead), objection);  // what was said before is over
}

// What it says to others is wrong in many ways, and some of it is signed: that alone is held against it, for a day.
TEST(Council, WhoContradictsItselfGetsNoGuestsForADay) {
  Parties parties({.certificates = true});
  parties.start_all();
  parties.say(0, ours(0, "guest"));
  sim::Byzantine& liar = parties.machines[3]->byzantine();
  const Order move = Intend{"guest", NodeId("host-0"), NodeId("host-3"), Epoch(100)};
  liar.set(0.5, {"acp.ballot"});
  for (unsigned i = 0; i < 20; ++i) parties.say(i % 3, ours(i % 3, "before-" + std::to_string(i)));
  EXPECT_EQ(parties.council(0).status().trouble, "");
  liar.set(1, {"acp.vote"});
  for (unsigned i = 0; i < 200 && parties.council(4).status().trouble.empty(); ++i)
    parties.say(i % 3, ours(i % 3, "guest-" + std::to_string(i)));
  liar.set(0, {});
  parties.run(3s);
  EXPECT_THAT(parties.council(4).status().trouble,
              HasSubstr("host 'host-3' signed conflicting messages, and is quarantined (gets no guests) until "));
  EXPECT_EQ(parties.objection_to(0, move), parties.council(0).status().trouble);
  for (sim::Machine* machine : parties.machines) machine->clock().set_date_offset(25h);
  EXPECT_EQ(parties.council(4).status().trouble, "");
  EXPECT_EQ(parties.objection_to(0, move), "");
}

// Each end of a path measures it: who says for long that he is elsewhere is found out by those who are to believe it.
TEST(Council, WhoSaysFalseThingsOfItsPathsGetsNoGuestsForADay) {
  Parties parties({.one_way = 20ms, .seed = 5, .certificates = true});  // which has it lie at all
  parties.start_all();
  parties.say(0, ours(0, "guest"));
  parties.machines[4]->byzantine().set(1, {"acp.path"});  // it has no vote
  parties.run(Distances::stretch * Distances::lasting);
  EXPECT_EQ(parties.council(1).status().trouble, "");
  for (unsigned i = 0; i < 10 && parties.council(1).status().trouble.empty(); ++i) parties.run(Distances::stretch);
  EXPECT_THAT(
      parties.council(1).status().trouble,
      testing::StartsWith(
          "host 'host-4' reports lower latencies than its peers measure, and is quarantined (gets no guests) until "));
  const Order move = Intend{"guest", NodeId("host-0"), NodeId("host-4"), Epoch(100)};
  EXPECT_EQ(parties.objection_to(0, move), parties.council(0).status().trouble);
  EXPECT_EQ(parties.council(0).known().settings_from(caught_prefix).size(), 1u);
}

// However often it says so: it may lie itself.
TEST(Council, NoPartyAloneHasAHostsWordRefuted) {
  Parties parties({.certificates = true});
  parties.start_all();
  parties.say(0, ours(0, "guest"));
  parties.until([&] { return parties.council(0).known().settings_from(paths_prefix).size() == 5; }, 2min);
  const auto find = [&](unsigned by, const std::string& host) {
    platform::WallTime now{};
    parties.programs[by]->spawn([&now](platform::Platform& platform) -> Task<void> {
      now = platform.wall_time();
      co_return;
    });
    parties.run(1ms);
    return parties.say(by, refutation(NodeId(host), now)).ruling;
  };
  for (unsigned i = 0; i < 5; ++i) EXPECT_EQ(find(3, "host-1"), Ruling::done);
  EXPECT_EQ(find(4, "host-1"), Ruling::no_part) << "it has no vote";
  EXPECT_EQ(find(1, "host-1"), Ruling::no_part);
  EXPECT_EQ(find(3, "nobody"), Ruling::no_part);
  EXPECT_EQ(parties.council(0).status().trouble, "");
  EXPECT_EQ(find(0, "host-1"), Ruling::done);
  EXPECT_THAT(parties.council(0).status().trouble, HasSubstr("host 'host-1' reports lower latencies"));
}

// Clocks run wrong, paths change, hosts and links go and come back.
TEST(Council, NobodyIsCaughtWhoSaysWhatItMeasures) {
  Parties parties({.one_way = 5ms});
  parties.start_all();
  parties.machines[0]->clock().set_drift(100'000'000, parties.world.now());
  parties.machines[1]->clock().set_drift(-100'000'000, parties.world.now());
  parties.machines[2]->clock().set_date_offset(25h);
  for (const Duration delay : {90ms, 1ms}) {
    for (const unsigned i : {1u, 4u}) parties.links[i]->set_delay(delay);
    parties.run(1min);
    parties.cut(3);
    parties.links[3]->set_delay(delay);
    parties.run(20s);
    parties.mend(3);
    parties.run(Distances::stretch * Distances::lasting);
  }
  parties.say(0, ours(0, "guest"));
  EXPECT_EQ(parties.council(0).known().settings_from(paths_prefix).size(), 5u);
  EXPECT_THAT(parties.council(0).known().settings_from(refuted_prefix), testing::IsEmpty());
  EXPECT_THAT(parties.council(0).known().settings_from(caught_prefix), testing::IsEmpty());
}

// Hosts that are configured one after the other must not begin another registry beside the one that there is.
TEST(Council, DoesNotBeginWhileAHostDecidesOtherwise) {
  Parties parties({});
  std::shared_ptr<Service> before;
  parties.programs[3] =
      &parties.world.start(*parties.machines[3], "agent-3", [&](platform::Platform& platform) -> Task<void> {
        ServiceConfig config;
        config.cluster = "test";
        config.self = NodeId("host-3");
        config.listen.push_back({asio::ip::address_v4::any(), agents_port});
        before = std::make_shared<Service>(platform, std::move(config));
        co_await before->run();
      });
  parties.programs[3]->spawn([&](platform::Platform&) -> Task<void> { co_await before->found(); });
  parties.run(1s);
  for (const unsigned i : {0u, 1u, 2u, 4u}) parties.start(i);
  parties.run(10s);
  for (const unsigned i : {0u, 1u, 2u}) {
    EXPECT_EQ(parties.council(i).status().part, Part::asks) << i;
    EXPECT_EQ(parties.council(i).status().trouble,
              "'host-3' still use Raft; registry.domains must be the same on all hosts");
  }
  parties.crash(3);
  parties.until([&] { return parties.council(0).status().part == Part::votes; }, 30s);
  parties.say(0, ours(0, "first"));
}

TEST(Council, SaysWhoIsConfiguredWrongly) {
  Parties parties({});
  parties.mistake = [](unsigned i, CouncilConfig& config) {
    if (i == 3) config.secret.reset();
    if (i == 4)
      config.cluster = "test", config.electorate = Electorate::of({{"a", {{"host-0", {}}}},
                                                                   {"b", {{"host-1", {std::byte{1}}}}},
                                                                   {"c", {{"host-2", {std::byte{2}}}}},
                                                                   {"d", {{"host-3", {std::byte{3}}}}}})
                                                       .value();
  };
  parties.start_all();
  parties.say(0, ours(0, "first"));
  parties.run(3s);
  EXPECT_EQ(parties.council(3).status().trouble,
            "host 'host-3' has no vote: it has no key; create one with 'dwcp cluster key'");
  EXPECT_EQ(parties.council(3).status().part, Part::asks);
  EXPECT_EQ(parties.council(3).known().guests().size(), 1u);
  EXPECT_THAT(parties.council(4).status().trouble, HasSubstr("different voters than this host"));
  EXPECT_TRUE(parties.council(4).status().no_majority_since);
}

}  // namespace
}  // namespace dwcp::acp::test
