#include "engine/amst/greetings.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace dwcp::amst {
namespace {

using boost::asio::ip::make_address;

class GreetingsTest : public testing::Test {
 protected:
  std::optional<Greetings::Number> come(const std::string& from) {
    return greetings_.admit(make_address(from), [this, from] { gone_.push_back(from); });
  }
  Greetings greetings_{4};
  std::vector<std::string> gone_;  // in order
};

TEST_F(GreetingsTest, TheOldestSilentOneOfWhoeverHasTheMostMakesRoom) {
  come("10.0.0.1");
  come("10.0.0.2");
  come("10.0.0.3");
  come("10.0.0.2");
  EXPECT_TRUE(come("10.0.0.4"));
  EXPECT_TRUE(come("10.0.0.5"));
  EXPECT_EQ(gone_, (std::vector<std::string>{"10.0.0.2", "10.0.0.1"}));
  EXPECT_EQ(greetings_.size(), 4u);
}

TEST_F(GreetingsTest, WhoHasProvedWhoItIsStays) {
  const auto first = come("10.0.0.1");
  greetings_.proved(*first);
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(come("10.0.0.9"));
  EXPECT_EQ(gone_, std::vector<std::string>(7, "10.0.0.9"));
  greetings_.leave(*first);
  greetings_.leave(*first);
  EXPECT_EQ(greetings_.size(), 3u);
}

TEST_F(GreetingsTest, StrangersTakeNothingFromPeersOfSessions) {
  greetings_.befriend(make_address("10.0.0.1"));
  for (int i = 0; i < 3; ++i) come("10.0.0.1");
  come("10.0.0.9");
  EXPECT_TRUE(come("10.0.0.8"));
  EXPECT_TRUE(come("10.0.0.1"));
  EXPECT_EQ(gone_, (std::vector<std::string>{"10.0.0.9", "10.0.0.8"}));
  EXPECT_FALSE(come("10.0.0.7"));
  greetings_.forget(make_address("10.0.0.1"));
  EXPECT_TRUE(come("10.0.0.7"));
  EXPECT_EQ(gone_.back(), "10.0.0.1");
}

TEST_F(GreetingsTest, APeerOfTwoSessionsIsKnownUntilBothHaveEnded) {
  const auto peer = make_address("10.0.0.1");
  greetings_.befriend(peer);
  greetings_.befriend(peer);
  for (int i = 0; i < 4; ++i) come("10.0.0.1");
  greetings_.forget(peer);
  EXPECT_FALSE(come("10.0.0.9"));
  greetings_.forget(peer);
  EXPECT_TRUE(come("10.0.0.9"));
}

TEST_F(GreetingsTest, AnAddressHasALimitOfItsOwn) {
  Greetings many(1000);
  std::size_t gone = 0;
  for (std::size_t i = 0; i < Greetings::per_address_max + 5; ++i)
    EXPECT_TRUE(many.admit(make_address("::ffff:10.0.0.1"), [&] { ++gone; }));
  EXPECT_TRUE(many.admit(make_address("10.0.0.1"), [&] { ++gone; }));  // the same
  EXPECT_EQ(gone, 6u);
}

// Who has one address of IPv6 has 2^64 of them.
TEST_F(GreetingsTest, ANetworkOfIpv6CountsAsOneAddress) {
  come("10.0.0.1");
  come("10.0.0.2");
  come("2001:db8::1");
  come("2001:db8::2");
  come("2001:db8:0:1::2");
  EXPECT_EQ(gone_, std::vector<std::string>{"2001:db8::1"});
}

TEST_F(GreetingsTest, WhereAllHaveProvedWhoTheyAreNobodyFindsRoom) {
  greetings_.befriend(make_address("10.0.0.1"));
  for (int i = 0; i < 4; ++i) greetings_.proved(*come("10.0.0.2"));
  EXPECT_FALSE(come("10.0.0.1"));
  EXPECT_TRUE(gone_.empty());
}

TEST_F(GreetingsTest, OnlySilentOnesCountAgainstTheirAddress) {
  come("10.0.0.1");
  greetings_.proved(*come("10.0.0.2"));
  greetings_.proved(*come("10.0.0.2"));
  come("10.0.0.2");
  come("10.0.0.3");
  EXPECT_EQ(gone_, std::vector<std::string>{"10.0.0.1"});
}

TEST_F(GreetingsTest, APeerTakesRoomFromAnotherWhereNoStrangerHasAny) {
  greetings_.befriend(make_address("10.0.0.1"));
  greetings_.befriend(make_address("2001:db8::1"));
  greetings_.forget(make_address("10.0.0.9"));  // who never was one
  for (int i = 0; i < 4; ++i) come("10.0.0.1");
  greetings_.proved(99);  // which is none of them
  EXPECT_TRUE(come("2001:db8::2"));
  EXPECT_EQ(gone_, std::vector<std::string>{"10.0.0.1"});
  EXPECT_FALSE(come("10.0.0.9"));
  greetings_.forget(make_address("2001:db8::3"));
  EXPECT_TRUE(come("10.0.0.9"));
  EXPECT_EQ(gone_.back(), "2001:db8::2");
}

}  // namespace
}  // namespace dwcp::amst
