#include "engine/acp/council/electorate.hpp"

#include <gtest/gtest.h>

namespace dwcp::acp {
namespace {

// Of "ab cd": hosts a and b of one domain, c and d of another.
Domains domains_of(const std::string& letters) {
  Domains domains;
  char domain = '1';
  for (const char letter : letters) {
    if (letter == ' ')
      ++domain;
    else
      domains["party-" + std::string(1, domain)][std::string(1, letter)] = VoterKey{static_cast<std::byte>(letter)};
  }
  return domains;
}

std::string objection_to(const Domains& domains) {
  const auto all = Electorate::of(domains);
  return all ? "" : all.error().detail;
}

TEST(Electorate, NoPartyOutvotesTheOthers) {
  for (const char* fine : {"a b c d", "ab cd ef g", "abc def ghi j", "a b c d e f g", "abcd efgh ijkl m"})
    EXPECT_EQ(objection_to(domains_of(fine)), "") << fine;
  EXPECT_EQ(objection_to(domains_of("a b c")),
            "3 domains are configured, but tolerating a Byzantine domain needs four: add domains with a voter each "
            "('dwcp agent --witness' needs no guests), or remove all to use Raft among mutually trusted hosts");
  EXPECT_EQ(objection_to(domains_of("a b c d e")), "5 voters are configured; expected 4, 7, 10 or 13");
  EXPECT_EQ(objection_to(domains_of("abc d e f g")),
            "domain 'party-1' has 3 of 7 votes, more than the protocol tolerates as faulty; expected at most 2");
}

TEST(Electorate, EachHostHasOneVoteAndOneKey) {
  Domains domains = domains_of("a b c d");
  domains["party-2"]["a"] = VoterKey{std::byte{9}};
  EXPECT_EQ(objection_to(domains), "host 'a' votes for 'party-1' and for 'party-2'; a host has only one vote");
  domains = domains_of("a b c d");
  domains["party-4"]["d"] = domains["party-1"]["a"];
  EXPECT_EQ(objection_to(domains),
            "hosts 'a' and 'd' have the same key; run 'dwcp cluster key' on each to print its own");
  domains["party-4"].clear();
  EXPECT_EQ(objection_to(domains), "domain 'party-4' has no voter; list a host with its key");
}

TEST(Electorate, IsTheSameWhateverTheDomainsAreCalled) {
  const Electorate one = Electorate::of(domains_of("d c b a")).value(),
                   same = Electorate::of(domains_of("a b c d")).value();
  EXPECT_EQ(one.log("x"), same.log("x"));
  EXPECT_NE(one.log("x"), one.log("y"));
  EXPECT_NE(one.log("x"), Electorate::of(domains_of("a b c e")).value().log("x"));
  EXPECT_EQ(one.place_of(NodeId("c")), simplex::Voter(3));
  EXPECT_EQ(one.place_of(NodeId("e")), simplex::Voter());
  EXPECT_EQ(one.host_of(simplex::Voter(3)), NodeId("c"));
}

TEST(VoterKey, IsTheSameAfterARestartAndReadAsItIsWritten) {
  const VoterSecret secret{std::byte{1}};
  const VoterKey key = public_key_of(secret);
  EXPECT_EQ(public_key_of(secret), key);
  EXPECT_NE(public_key_of(VoterSecret{std::byte{2}}), key);
  EXPECT_EQ(key_from(to_text(key)), key);
  std::string text = to_text(key);
  std::ranges::transform(text, text.begin(), [](char c) { return static_cast<char>(std::toupper(c)); });
  EXPECT_EQ(key_from(text), key);
  EXPECT_FALSE(key_from(text.substr(1)));
  EXPECT_FALSE(key_from("x" + text.substr(1)));
  EXPECT_TRUE(
      security::is_signed(as_bytes("text"), key_of(secret).sign(as_bytes("text")), {.signing = key, .agreement = {}}));
}

}  // namespace
}  // namespace dwcp::acp
