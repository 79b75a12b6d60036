// One member, told by hand what the others say and what its disk has done.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/acp/raft/core.hpp"

namespace dwcp::acp::raft {
namespace {

constexpr MemberId self(1), other(2), third(3);

Core core_of(Config config = {}) {
  config.self = self;
  return Core(config, found({self, other, third}), Random(1));
}

Message from(MemberId member, MessageKind kind, std::uint64_t term) {
  return {.kind = kind, .from = member, .to = self, .term = Term(term)};
}

std::size_t count(const Output& output, MessageKind kind) {
  return static_cast<std::size_t>(std::ranges::count(output.messages, kind, &Message::kind));
}

// Takes and does all that comes out, and returns the messages.
std::vector<Message> settle(Core& core) {
  std::vector<Message> messages;
  while (core.has_output()) {
    Output output = core.take();
    std::ranges::move(output.messages, std::back_inserter(messages));
    if (output.write) core.written(output.write->id);
    if (!output.apply.empty()) core.applied(output.apply.back().index);
  }
  return messages;
}

// Elected in term 2; its empty entry 2 is on its own disk.
Core leader_of(Config config = {}) {
  Core core = core_of(config);
  core.stand();
  settle(core);
  core.receive(from(other, MessageKind::would_vote_answer, 2));
  settle(core);
  core.receive(from(other, MessageKind::vote_answer, 2));
  settle(core);
  return core;
}

Message has(MemberId member, std::uint64_t index) {
  Message message = from(member, MessageKind::append_answer, 2);
  message.index = Index(index);
  return message;
}

TEST(RaftCore, AVoteIsSaidWhenItIsDurable) {
  Core core = core_of();
  Message ask = from(other, MessageKind::vote, 2);
  ask.index = Index(1);
  ask.log_term = Term(1);
  core.receive(ask);
  const Output output = core.take();
  ASSERT_TRUE(output.write);
  EXPECT_EQ(output.write->vote, other);
  EXPECT_TRUE(output.messages.empty());
  core.written(output.write->id);
  EXPECT_EQ(count(core.take(), MessageKind::vote_answer), 1u);
}

TEST(RaftCore, AsksForVotesWhenItsOwnIsDurable) {
  Core core = core_of({.pre_vote = false});
  core.stand();
  const Output output = core.take();
  EXPECT_TRUE(output.messages.empty());
  core.written(output.write->id);
  EXPECT_EQ(count(core.take(), MessageKind::vote), 2u);
}

TEST(RaftCore, SendsEntriesWhileItsOwnDiskWritesThem) {
  Core core = leader_of();
  core.receive(has(other, 2));
  settle(core);
  ASSERT_TRUE(core.propose({Slice::copy_of(as_bytes("a"))}));
  const Output output = core.take();
  ASSERT_TRUE(output.write);
  EXPECT_EQ(count(output, MessageKind::append), 1u);  // the third member is still asked where it is
  // Decided with the other's disk alone: no. With its own, too: yes.
  core.receive(has(other, 3));
  EXPECT_EQ(core.status().commit, Index(2));
  core.written(output.write->id);
  EXPECT_EQ(core.status().commit, Index(3));
}

TEST(RaftCore, MembersChangeAfterAnEntryOfTheTermIsDecided) {
  Core core = leader_of();
  const Change change{{{Change::Kind::add_learner, MemberId(4)}}, {}};
  EXPECT_EQ(core.change_members(change).error(), Refusal::pending);
  core.receive(has(other, 2));
  settle(core);
  EXPECT_TRUE(core.change_members(change));
  EXPECT_EQ(core.change_members(change).error(), Refusal::pending);
}

TEST(RaftCore, AReadAsksAMajority) {
  Core core = leader_of();
  core.receive(has(other, 2));
  settle(core);
  core.read(7);
  const Output asked = core.take();
  EXPECT_TRUE(asked.reads.empty());
  EXPECT_EQ(count(asked, MessageKind::heartbeat), 2u);
  Message answer = from(third, MessageKind::heartbeat_answer, 2);
  answer.round = asked.messages.front().round - 1;  // of an earlier round: says nothing
  core.receive(answer);
  EXPECT_TRUE(core.take().reads.empty());
  answer.round = asked.messages.front().round;
  core.receive(answer);
  const Output output = core.take();
  ASSERT_EQ(output.reads.size(), 1u);
  EXPECT_EQ(output.reads[0].id, 7u);
  EXPECT_EQ(output.reads[0].index, Index(2));
}

TEST(RaftCore, AReadIsGivenUpWithItsLeader) {
  Core core = leader_of();
  core.receive(has(other, 2));
  settle(core);
  core.read(7);
  settle(core);
  core.receive(from(third, MessageKind::heartbeat, 3));
  const Output output = core.take();
  ASSERT_EQ(output.reads.size(), 1u);
  EXPECT_FALSE(output.reads[0].index);
}

TEST(RaftCore, WhatIsUndecidedAndOnItsWayIsBounded) {
  Core core = leader_of({.messages_in_flight = 2, .undecided_bytes = Bytes(10)});
  core.receive(has(other, 2));
  settle(core);
  std::size_t sent = 0;
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(core.propose({Slice::copy_of(as_bytes("ab"))}));
    for (const Message& message : settle(core)) sent += message.to == other && message.kind == MessageKind::append;
  }
  EXPECT_EQ(sent, 2u);
  EXPECT_EQ(core.propose({Slice::copy_of(as_bytes("ab"))}).error(), Refusal::full);
  core.receive(has(other, 7));
  EXPECT_TRUE(core.propose({Slice::copy_of(as_bytes("ab"))}));
}

TEST(RaftCore, ALeaderThatHearsNobodyStepsDown) {
  Core core = leader_of();
  for (unsigned i = 0; i < 20; ++i) core.tick();
  EXPECT_NE(core.role(), Role::leader);
  EXPECT_EQ(core.leader(), MemberId());
}

// The ticks until it asks for pre-votes.
unsigned ticks_to_stand(Core& core) {
  settle(core);
  for (unsigned ticks = 1; ticks < 1000; ++ticks) {
    core.tick();
    if (std::ranges::contains(settle(core), MessageKind::would_vote, &Message::kind)) return ticks;
  }
  return 1000;
}

Message vote_request(std::uint64_t term) {
  Message request = from(other, MessageKind::vote, term);
  request.index = Index(1);
  request.log_term = Term(1);
  return request;
}

TEST(RaftCore, AVoterGivesTheLeaderThatItElectedTheFullTimeout) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Core core({.self = self}, found({self, other, third}), Random(seed));
    core.receive(vote_request(2));
    settle(core);
    core.receive(from(other, MessageKind::heartbeat, 2));
    const unsigned ticks = ticks_to_stand(core);
    EXPECT_GE(ticks, Config().election_ticks) << "seed " << seed;
    EXPECT_LT(ticks, 2 * Config().election_ticks) << "seed " << seed;
  }
}

TEST(RaftCore, FailedElectionsLengthenTheTimeoutUntilACommit) {
  Core core = core_of();
  for (const auto& [term, factor] : {std::pair{2u, 1u}, {3u, 1u}, {4u, 2u}, {5u, 4u}, {6u, 8u}, {500u, 8u}}) {
    core.receive(vote_request(term));
    const unsigned ticks = ticks_to_stand(core);
    EXPECT_GE(ticks, factor * Config().retry_ticks) << "term " << term;
    EXPECT_LT(ticks, factor * 2 * Config().retry_ticks) << "term " << term;
  }
  Message append = from(other, MessageKind::append, 500);
  append.index = Index(1);
  append.log_term = Term(1);
  append.entries.push_back({.term = Term(500), .index = Index(2), .kind = EntryKind::empty, .data = {}});
  append.commit = Index(2);
  core.receive(append);
  EXPECT_LT(ticks_to_stand(core), 2 * Config().election_ticks);
  EXPECT_LT(ticks_to_stand(core), 2 * Config().retry_ticks);
}

TEST(RaftCore, AnIsolatedMemberDoesNotBackOff) {
  Core core = core_of();
  for (int attempt = 0; attempt < 20; ++attempt) EXPECT_LT(ticks_to_stand(core), 2 * Config().retry_ticks);
}

TEST(RaftCore, AVoterThatMayNotStandStillVotesOnceItsLeaderIsSilent) {
  Core core = core_of();
  Message install = from(other, MessageKind::snapshot, 2);
  install.snapshot = found({self, other, third}).snapshot;
  install.snapshot->last = {Index(5), Term(2)};
  core.receive(install);
  settle(core);  // the caller has not installed it yet
  Message request = from(third, MessageKind::would_vote, 3);
  request.index = Index(5);
  request.log_term = Term(2);
  for (unsigned ticks = 1; ticks < 100; ++ticks) {
    core.tick();
    core.receive(request);
    const Output output = core.take();
    EXPECT_EQ(count(output, MessageKind::would_vote), 0u);
    EXPECT_EQ(count(output, MessageKind::would_vote_answer), ticks >= Config().election_ticks ? 1u : 0u) << ticks;
  }
}

// A follower that keeps hearing its leader. Returns the numbers of its read requests, and its answers.
std::pair<std::vector<std::uint64_t>, std::vector<ReadAnswer>> follow_for(Core& core, unsigned ticks) {
  std::vector<std::uint64_t> requests;
  std::vector<ReadAnswer> answers;
  for (unsigned i = 0; i < ticks; ++i) {
    core.receive(from(other, MessageKind::heartbeat, 2));
    core.tick();
    const Output output = core.take();
    if (output.write) core.written(output.write->id);
    for (const Message& message : output.messages)
      if (message.kind == MessageKind::read) requests.push_back(message.round);
    answers.append_range(output.reads);
  }
  return {requests, answers};
}

TEST(RaftCore, AFollowerRepeatsAReadAndAcceptsALateAnswer) {
  Core core = core_of();
  follow_for(core, 1);
  core.read(7);
  const auto [requests, early] = follow_for(core, 25);
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_TRUE(early.empty());
  Message answer = from(other, MessageKind::read_answer, 2);
  answer.round = requests.front();
  answer.index = Index(1);
  core.receive(answer);
  core.receive(answer);  // to the repetition
  const auto [later, answers] = follow_for(core, 100);
  EXPECT_TRUE(later.empty());
  ASSERT_EQ(answers.size(), 1u);
  EXPECT_EQ(answers[0].id, 7u);
  EXPECT_EQ(answers[0].index, Index(1));
}

TEST(RaftCore, AFollowerGivesUpAReadThatItsLeaderNeverAnswers) {
  Core core = core_of();
  follow_for(core, 1);
  core.read(7);
  const auto [requests, answers] = follow_for(core, 200);
  EXPECT_EQ(requests.size(), 8u);
  ASSERT_EQ(answers.size(), 1u);
  EXPECT_FALSE(answers[0].index);
}

TEST(RaftCore, IsSilentWhenItsDiskForgot) {
  Core core = core_of();
  Message heartbeat = from(other, MessageKind::heartbeat, 2);
  heartbeat.commit = Index(5);  // it had acknowledged that
  core.receive(heartbeat);
  EXPECT_TRUE(core.status().forgot);
  settle(core);
  core.receive(from(other, MessageKind::vote, 9));
  for (unsigned i = 0; i < 100; ++i) core.tick();
  EXPECT_TRUE(settle(core).empty());
}

}  // namespace
}  // namespace dwcp::acp::raft
