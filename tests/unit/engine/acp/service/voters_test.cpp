// Who should vote, step by step: a made-up leader does what next_step() says until there is nothing left to do.
#include "engine/acp/service/voters.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;
using raft::MemberId;

constexpr Duration patience = 10min;

struct World {
  // Hosts enter in this order. The first one leads.
  explicit World(unsigned count, unsigned voters) : voters_max(voters) {
    for (unsigned i = 0; i < count; ++i) enter(i == 0 ? MemberId(1) : MemberId());
    members.voters = {MemberId(1)};
  }
  Candidate& enter(MemberId member = {}) {
    Candidate host{.host = NodeId("host-" + std::to_string(hosts.size())),
                   .since = raft::Index(hosts.size() + 1),
                   .member = member};
    host.reachable = true;
    host.ready = host.caught_up = member.value != 0;
    hosts.push_back(host);
    return hosts.back();
  }

  // How many changes of members it took. Fails when it does not come to an end.
  unsigned settle() {
    unsigned changes = 0;
    for (unsigned steps = 0; steps < 100; ++steps) {
      const auto step = next_step(hosts, members, self, voters_max, patience);
      if (!step) return changes;
      if (const auto* give = std::get_if<GiveNumber>(&*step)) {
        find(give->host).member = MemberId(++last_number);
      } else if (const auto* invite = std::get_if<Invite>(&*step)) {
        Candidate& host = find(invite->host);
        EXPECT_TRUE(host.reachable);
        host.ready = host.caught_up = true;
      } else if (const auto* hand_on = std::get_if<HandOn>(&*step)) {
        self = hand_on->to;
      } else {
        apply(std::get<raft::Change>(*step));
        ++changes;
      }
    }
    ADD_FAILURE() << "it never ends";
    return changes;
  }

  void apply(const raft::Change& change) {
    std::set<MemberId> voters(members.voters.begin(), members.voters.end()),
        learners(members.learners.begin(), members.learners.end());
    for (const auto& step : change.steps) {
      voters.erase(step.member);
      learners.erase(step.member);
      if (step.kind == raft::Change::Kind::add_voter) voters.insert(step.member);
      if (step.kind == raft::Change::Kind::add_learner) learners.insert(step.member);
    }
    members.voters.assign(voters.begin(), voters.end());
    members.learners.assign(learners.begin(), learners.end());
    EXPECT_EQ(members.voters.size() % 2, 1u);
  }

  Candidate& find(const NodeId& host) { return *std::ranges::find(hosts, host, &Candidate::host); }
  std::string voters() const {
    std::string names;
    for (const Candidate& host : hosts)
      if (std::ranges::find(members.voters, host.member) != members.voters.end()) names += host.host.text.substr(5);
    return names;
  }

  std::vector<Candidate> hosts;
  raft::Members members;
  MemberId self{1};
  unsigned voters_max;
  std::uint64_t last_number = 1;
};

TEST(Voters, NoSiteHasAMajority) {
  for (const auto& [sites, names] : std::vector<std::pair<std::string, std::string>>{
           {"aaaaabbcc", "01567"}, {"aaabc", "034"}, {"aabbccdde", "01234"}, {"aaaaabb", "01234"}}) {
    World world(static_cast<unsigned>(sites.size()), 5);
    world.settle();
    for (std::size_t host = 0; host < sites.size(); ++host) world.hosts[host].site = sites.substr(host, 1);
    world.settle();
    EXPECT_EQ(world.voters(), names) << sites;
  }
}

TEST(Voters, AsManyVoteAsAreOddAndWanted) {
  for (const auto& [hosts, voters, names] : std::vector<std::tuple<unsigned, unsigned, std::string>>{
           {1, 5, "0"}, {2, 5, "0"}, {3, 5, "012"}, {4, 5, "012"}, {5, 5, "01234"}, {9, 5, "01234"}, {9, 3, "012"}}) {
    World world(hosts, voters);
    world.settle();
    EXPECT_EQ(world.voters(), names) << hosts << " hosts, " << voters << " voters";
    EXPECT_EQ(world.members.learners.size(), hosts == 2 ? 1u : 0u);
  }
}

TEST(Voters, WhoIsSilentForLongIsReplacedAndNobodyElse) {
  World world(5, 3);
  world.settle();
  world.hosts[1].reachable = false;
  world.hosts[1].silent_for = patience - 1s;
  EXPECT_EQ(world.settle(), 0u);
  world.hosts[1].silent_for = patience;
  world.settle();
  EXPECT_EQ(world.voters(), "023");
  world.hosts[1].silent_for = 0s;  // back: the others keep their votes
  world.hosts[1].reachable = true;
  EXPECT_EQ(world.settle(), 0u);
}

TEST(Voters, WithNobodyToTakeItAVoteIsKept) {
  World world(3, 3);
  world.settle();
  world.hosts[2].reachable = false;
  world.hosts[2].silent_for = 100 * patience;
  EXPECT_EQ(world.settle(), 0u);
  EXPECT_EQ(world.voters(), "012");
}

TEST(Voters, AHostThatLostWhatItKnewVotesUnderANewNumber) {
  World world(3, 3);
  world.settle();
  const MemberId before = world.hosts[1].member;
  world.hosts[1].member = {};
  world.hosts[1].ready = world.hosts[1].caught_up = false;
  world.settle();
  EXPECT_EQ(world.voters(), "012");
  EXPECT_NE(world.hosts[1].member, before);
  EXPECT_FALSE(world.members.knows(before));
}

TEST(Voters, AWitnessVotesBeforeOthers) {
  World world(3, 3);
  world.settle();
  world.enter().witness = true;
  world.settle();
  EXPECT_EQ(world.voters(), "013");
}

TEST(Voters, ALeaderThatLeavesHandsOn) {
  World world(4, 3);
  world.settle();
  world.hosts.erase(world.hosts.begin());
  world.settle();
  EXPECT_EQ(world.voters(), "123");
  EXPECT_NE(world.self, MemberId(1));
}

}  // namespace
}  // namespace dwcp::acp
