#include <gtest/gtest.h>

#include <algorithm>

#include "engine/acp/simplex/ed25519.hpp"
#include "engine/acp/succession/legacy.hpp"

namespace dwcp::acp {
namespace {

std::vector<Elector> named(const std::string& letters) {
  std::vector<Elector> voters;
  for (const char letter : letters) voters.push_back({NodeId(std::string(1, letter))});
  return voters;
}

Successor parties(const std::string& letters) { return {Protocol::simplex, named(letters)}; }

std::string objection_to(Protocol protocol, const std::string& voters) {
  const auto fine = check(Successor{protocol, named(voters)});
  return fine ? "" : fine.error().detail;
}

Command claim(std::uint64_t number, const char* guest) { return {{"me", number}, Claim{guest, NodeId("a"), Epoch(1)}}; }

// Each of these hosts says, in any number of words, what it wants.
void wish(Reign& reign, const std::string& hosts, const Successor& next) {
  for (const char host : hosts) {
    const std::string key = std::string(wishes_prefix) + host;
    const Setting* const said = reign.registry().setting(key);
    const Version version = said ? said->version : Version(0);
    const Answer answer =
        reign.apply({{std::string("of ") + host, version.value + 1}, Set{key, wish_for(next), version}});
    EXPECT_EQ(answer.ruling, Ruling::done);
  }
}

Ruling close(Reign& reign, const Successor& next) { return reign.apply(write(Close{next})).ruling; }

TEST(Successor, SaysWhoCannotDecide) {
  EXPECT_EQ(objection_to(Protocol::simplex, "abcd"), "");
  EXPECT_EQ(objection_to(Protocol::raft, "abc"), "");
  EXPECT_EQ(objection_to(Protocol::simplex, "abc"),
            "Byzantine fault tolerance needs at least four voters, but 3 are named: three cannot tolerate a faulty "
            "one; add voters, or use Raft within one trust domain");
  EXPECT_EQ(objection_to(Protocol::simplex, "abcde"),
            "Byzantine fault tolerance needs 4, 7, 10 or 13 voters, but 5 are named");
  EXPECT_EQ(objection_to(Protocol::raft, "ab"), "Raft needs 1, 3, 5 or 7 voters, but 2 are named");
  EXPECT_EQ(objection_to(Protocol::simplex, "abca"), "voter \"a\" is named twice; each has one vote");
  EXPECT_EQ(objection_to(Protocol{7}, "abc"), "protocol 7 is not known; 1 is Raft, and 2 is Simplex");
}

TEST(Reign, IsClosedSealedAndSucceeded) {
  Reign first;
  EXPECT_EQ(first.apply(claim(1, "g")).ruling, Ruling::done);
  EXPECT_FALSE(first.to_seal());
  wish(first, "abc", parties("abcd"));
  EXPECT_EQ(close(first, parties("abcd")), Ruling::done);
  EXPECT_EQ(close(first, parties("abce")), Ruling::not_understood);
  EXPECT_EQ(first.apply(claim(2, "h")).ruling, Ruling::moved);

  Seal seal = first.to_seal().value();
  seal.state[0] ^= std::byte{1};
  EXPECT_EQ(first.apply(write(seal)).ruling, Ruling::not_understood);
  seal = first.to_seal().value();
  EXPECT_EQ(first.apply(write(seal)).ruling, Ruling::done);
  EXPECT_EQ(first.seal(), seal);
  EXPECT_FALSE(first.to_seal());

  Reign second = Reign::after(first);
  EXPECT_EQ(second.log(), 2u);
  EXPECT_EQ(second.present(), parties("abcd"));
  EXPECT_EQ(second.apply(claim(2, "h")).ruling, Ruling::done);
  // Its answer was lost in the first log: it counts once.
  const Revision before = second.registry().guest("g")->changed;
  EXPECT_EQ(second.apply(claim(1, "g")).ruling, Ruling::done);
  EXPECT_EQ(second.registry().guest("g")->changed, before);
}

// As many as decide, of those that vote now and of those that vote next.
TEST(Reign, EndsWhenEnoughHostsWantIt) {
  Reign first;
  wish(first, "ab", parties("abcd"));
  wish(first, "xyz", parties("abcd"));  // these are not to vote
  EXPECT_EQ(close(first, parties("abcd")), Ruling::not_understood);

  Reign among_parties(parties("abcd"));
  const Successor by_hosts = by_raft(among_parties.present());
  EXPECT_EQ(by_hosts, (Successor{Protocol::raft, named("abc")}));
  wish(among_parties, "ab", by_hosts);
  EXPECT_EQ(close(among_parties, by_hosts), Ruling::not_understood);
  wish(among_parties, "d", by_hosts);
  EXPECT_EQ(close(among_parties, {Protocol::raft, named("d")}), Ruling::not_understood);  // whom a liar would like
  Reign copy = among_parties;
  EXPECT_EQ(close(copy, by_hosts), Ruling::done);

  // Another list needs the old voters, and the new ones.
  wish(among_parties, "abd", parties("befg"));
  EXPECT_EQ(close(among_parties, parties("befg")), Ruling::not_understood);
  wish(among_parties, "ef", parties("befg"));
  EXPECT_EQ(close(among_parties, parties("befg")), Ruling::done);
}

TEST(Reign, IsTheSameAfterASnapshot) {
  Reign reign;
  const auto same = [&] {
    const Reign copy = Reign::decode(reign.encode()).value();
    EXPECT_EQ(copy.encode(), reign.encode());
    EXPECT_EQ(copy.to_seal(), reign.to_seal());
    EXPECT_EQ(copy.seal(), reign.seal());
    EXPECT_EQ(copy.present(), reign.present());
  };
  reign.apply(claim(1, "g"));
  same();
  wish(reign, "bcd", parties("abcd"));
  close(reign, parties("abcd"));
  same();
  reign.apply(write(reign.to_seal().value()));
  same();
  ByteVector another = reign.encode();
  another.back() ^= std::byte{1};
  EXPECT_FALSE(Reign::decode(another));
}

// Agents that knew of one log only wrote its registry, and read nothing else.
TEST(Reign, IsTheRegistryAloneWhileThereIsNoOtherLog) {
  Reign reign(parties("abcd"));
  reign.apply(claim(1, "g"));
  EXPECT_EQ(reign.encode(), reign.registry().encode());
  const Reign copy = Reign::decode(reign.registry().encode(), parties("abcd")).value();
  EXPECT_EQ(copy.present(), parties("abcd"));
  EXPECT_EQ(copy.log(), 1u);
  EXPECT_TRUE(copy.registry().guest("g"));
  EXPECT_FALSE(Reign::decode({}));
}

// A quorum has signed how its log ended, in that log.
TEST(Legacy, ProvesItself) {
  const auto key = [](std::size_t i) {
    return security::AgentKey([i](MutableByteSpan seed) { std::ranges::fill(seed, static_cast<std::byte>(i + 1)); });
  };
  std::vector<security::AgentPublicKey> known;
  for (std::size_t i = 0; i < 4; ++i) known.push_back(key(i).public_key());
  Reign reign(parties("abcd"));
  const Successor next = by_raft(reign.present());
  wish(reign, "abc", next);
  close(reign, next);
  reign.apply(write(reign.to_seal().value()));

  const simplex::Digest log{std::byte{7}};
  const simplex::Ed25519Keys keys(key(0), known);
  simplex::Snapshot snapshot{simplex::Height(9), {std::byte{3}}, Slice::adopt(reign.encode()), {}};
  const simplex::Subject subject{simplex::VoteKind::checkpoint, snapshot.height,
                                 digest_of_checkpoint(snapshot.block, snapshot.state.bytes(), keys)};
  const auto by = [&](std::size_t voters) {
    simplex::Snapshot with = snapshot;
    with.certificate.subject = subject;
    for (std::size_t i = 0; i < voters; ++i)
      with.certificate.votes.push_back(
          {simplex::Voter(i + 1), simplex::Ed25519Keys(key(i), known).sign(statement(log, subject))});
    return parse_legacy(write_legacy(log, with)).value();
  };
  EXPECT_TRUE(by(3).is_signed(log, 4, keys));
  EXPECT_FALSE(by(2).is_signed(log, 4, keys));
  EXPECT_FALSE(by(3).is_signed({}, 4, keys));
  EXPECT_EQ(by(3).number(), 2u);
  EXPECT_EQ(by(3).origin(), Reign::after(reign).began_with());
  EXPECT_FALSE(parse_legacy(write_legacy(reign)).value().is_signed({}, 4, keys));
  snapshot.state = Slice::adopt(Reign().encode());
  EXPECT_FALSE(parse_legacy(write_legacy(log, snapshot)));  // it goes on
}

}  // namespace
}  // namespace dwcp::acp
