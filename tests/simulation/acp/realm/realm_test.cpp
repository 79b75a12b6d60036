// A registry goes from hosts that trust one another to several parties, and back, while guests move.
#include <gmock/gmock.h>

#include "tests/simulation/acp/realm/realms.hpp"
#include "tests/simulation/seeds.hpp"

namespace dwcp::acp::test {
namespace {

struct Passed {
  Duration longest{0};
  std::uint64_t moves = 0, answers = 0;
};

// Hosts are configured anew in any order, one after the other, and some lose their power meanwhile.
void change(Realms& realms, Random& random, const std::optional<Electorate>& parties, bool calm) {
  std::vector<unsigned> order;
  for (unsigned i = 0; i < realms.machines.size(); ++i)
    order.insert(order.begin() + static_cast<std::ptrdiff_t>(random.below(order.size() + 1)), i);
  for (const unsigned host : order) {
    realms.configure(host, parties);
    if (!calm && random.chance(0.2)) {
      realms.crash(host);
      realms.run(random.between(10ms, 3s));
      realms.boot(host);
    }
    realms.watch(random.between(50ms, 1s));
  }
  const std::string protocol = parties ? "simplex" : "raft";
  for (unsigned i = 0; i < 600 && !realms.all_decide_by(protocol); ++i) realms.watch(100ms);
  realms.until([&] { return realms.all_decide_by(protocol); }, 1ms);
  // Also who came late, or early, hears what is decided while others are busy.
  const auto has_heard = [](const std::shared_ptr<Realm>& realm) { return realm->status().decided > 0; };
  realms.until([&] { return std::ranges::all_of(realms.realms, has_heard); }, 20s);
}

void all_agree(const Realms& realms, const std::string& protocol) {
  EXPECT_EQ(realms.traffic.violation(), "");
  for (unsigned i = 0; i < realms.machines.size(); ++i) {
    if (!realms.alive(i)) continue;
    EXPECT_EQ(realms.realms[i]->status().protocol, protocol) << i;
    EXPECT_EQ(realms.traffic.objection_to(realms.realms[i]->known()), "") << i;
  }
}

Passed there_and_back(std::uint64_t seed) {
  Random random(seed, "passing on");
  const bool calm = random.chance(0.5);  // at 50 ms of round trip, as the figures are
  Realms realms({.one_way = calm ? 25ms : random.between(1ms, 40ms), .seed = seed});
  realms.begin();
  change(realms, random, Realms::parties(4, static_cast<unsigned>(random.below(2))), calm);
  change(realms, random, std::nullopt, calm);
  realms.traffic.stop();
  realms.run(3s);
  all_agree(realms, "raft");
  if (calm && realms.longest_pass() > 2s) realms.print();
  return {calm ? realms.longest_pass() : Duration(0), realms.traffic.moves(), realms.traffic.answers()};
}

// REALM_SEEDS=1000 REALM_FIRST_SEED=1: how many registries, and which.
TEST(Realm, PassesToThePartiesAndBackWhileGuestsMove) {
  const Seeds seeds("REALM", 2);
  Passed all;
  for (std::uint64_t seed = seeds.first; seed < seeds.end; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const Passed one = there_and_back(seed);
    all = {std::max(all.longest, one.longest), all.moves + one.moves, all.answers + one.answers};
    if (HasFailure()) return;
  }
  std::printf(
      "%llu registries went from Raft to Simplex and back, with %llu commands and %llu moves of guests; at 50 ms of "
      "round trip commands waited for %.2f s at most\n",
      static_cast<unsigned long long>(seeds.count), static_cast<unsigned long long>(all.answers),
      static_cast<unsigned long long>(all.moves), to_seconds(all.longest));
  EXPECT_LT(all.longest, 2s);
}

// Three parties are too few, so that a fourth one has to join; a fifth host hears of it all later, and takes a vote.
TEST(Realm, HostsThatAreNewTakePart) {
  Realms realms({});
  realms.begin(3);
  const auto four = Realms::parties(4), others = Realms::parties(4, 1);
  realms.configure(0, four);
  realms.run(5s);
  EXPECT_EQ(realms.realm(0).status().passes_on,
            "the registry switches to the trust domains in registry.domains when 3 of 4 voters have that "
            "configuration; 'host-1', 'host-2', 'host-3' are still missing");
  EXPECT_EQ(realms.realm(1).status().passes_on, "'host-0' wants different voters (registry.domains)");
  realms.configure(3, four);  // with the others' registry, not with one of its own
  realms.run(5s);
  all_agree(realms, "raft");
  realms.configure(1, four);
  realms.until([&] { return realms.realm(3).status().protocol == "simplex" && realms.realm(2).status().decided > 0; },
               20s);
  realms.configure(2, four);
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);

  for (const unsigned host : {4u, 3u, 2u, 1u}) realms.configure(host, others);
  realms.until([&] { return realms.realm(4).status().part == Part::votes; }, 20s);
  realms.configure(0, others);
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);
  EXPECT_EQ(realms.realm(0).status().part, Part::asks);

  // All know by themselves where they were.
  for (unsigned i = 0; i < 5; ++i) realms.crash(i);
  for (unsigned i = 0; i < 5; ++i) realms.boot(i);
  realms.run(100ms);
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);
  realms.traffic.stop();
  realms.run(3s);
  all_agree(realms, "simplex");
}

void found(Realms& realms, unsigned host) {
  realms.programs[host]->spawn([&realms, host](platform::Platform&) -> Task<void> {
    const auto hosts = realms.realm(host).hosts();
    co_await hosts->found();
  });
}

// The same cluster's name, and another registry: a host that has left the first one, and has one of its own.
TEST(Realm, TakesNoOtherClustersRegistryForItsOwn) {
  Realms realms({});
  realms.begin();
  for (unsigned i = 0; i < 5; ++i) realms.configure(i, Realms::parties(4));
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);
  realms.traffic.stop();
  bool has_left = false;
  realms.programs[4]->spawn([&](platform::Platform&) -> Task<void> {
    co_await realms.realm(4).leave();
    has_left = true;
  });
  realms.until([&] { return has_left; }, 5s);
  realms.configure(4, std::nullopt);
  found(realms, 4);
  realms.say(4, Claim{"its own", NodeId("host-4"), Epoch(1)});
  realms.run(10s);
  EXPECT_EQ(realms.realm(4).status().protocol, "raft");
  EXPECT_THAT(
      realms.realm(4).status().trouble,
      ::testing::EndsWith("' belongs to another registry than this host; one of the two must leave its registry"));
  EXPECT_TRUE(realms.realm(4).known().guest("its own"));
  EXPECT_FALSE(realms.realm(0).known().guest("its own"));
}

// All hosts vote, and one of them has a guest.
void begin_with_older_agents(Realms& realms) {
  realms.traffic.stop();
  realms.use_older_agents(true);
  for (unsigned i = 0; i < 5; ++i) realms.start(i);
  realms.run(1ms);
  realms.programs[0]->spawn(
      [&](platform::Platform&) -> Task<void> { co_await dynamic_cast<Service&>(realms.older(0)).found(); });
  const auto all_vote = [&] {
    for (unsigned i = 0; i < 5; ++i)
      if (realms.older(i).status().part != Part::votes) return false;
    return true;
  };
  realms.until(all_vote, 60s);
  realms.say(0, Claim{"by hosts", NodeId("host-0"), Epoch(1)});
}

TEST(Realm, PassesOnWhatOlderAgentsDecided) {
  Realms realms({});
  begin_with_older_agents(realms);
  realms.use_older_agents(false);
  for (unsigned i = 0; i < 5; ++i) realms.configure(i, Realms::parties(4));
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);
  for (const auto& realm : realms.realms) EXPECT_TRUE(realm->known().guest("by hosts"));
}

// They had begun another registry when parties were named, and left the old one where it was.
TEST(Realm, GoesOnWithTheRegistryThatOlderAgentsHadLast) {
  Realms realms({});
  begin_with_older_agents(realms);
  for (unsigned i = 0; i < 5; ++i) realms.configure(i, Realms::parties(4));
  realms.say(4, Claim{"by parties", NodeId("host-4"), Epoch(1)});
  realms.use_older_agents(false);
  for (unsigned i = 0; i < 5; ++i) realms.configure(i, Realms::parties(4));
  realms.until([&] { return realms.all_decide_by("simplex"); }, 20s);
  realms.say(4, Claim{"now", NodeId("host-4"), Epoch(1)});
  realms.until([&] { return realms.all_know(2); }, 5s);
  for (const auto& realm : realms.realms) EXPECT_TRUE(realm->known().guest("by parties"));
}

}  // namespace
}  // namespace dwcp::acp::test
