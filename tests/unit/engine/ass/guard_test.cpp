#include "engine/ass/guard.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/simulation/ass/credentials.hpp"

namespace dwcp::ass {
namespace {

using ::testing::HasSubstr;
using What = Guard::Opened::What;

Guard guard_of(const std::string& host, std::uint32_t life = 1, const test::Papers& papers = {}, bool plain = false) {
  const auto store = plain ? nullptr : test::credentials(host, papers);
  Guard guard(papers.cluster, host, store, security::seeded_entropy(life, host),
              [] { return platform::WallTime(std::chrono::sys_days(std::chrono::year(2026) / 6 / 1)); });
  guard.begin(life);
  return guard;
}

std::string refusal(Guard& by, const Guard& of) {
  const auto admitted = by.admit(of.card_of(of.self()).bytes());
  return admitted ? "" : admitted.error().detail;
}

void introduce(Guard& a, Guard& b) {
  EXPECT_EQ(refusal(a, b), "");
  EXPECT_EQ(refusal(b, a), "");
}

Record record_of(const std::string& host, std::uint32_t life) { return {host, {life, 1}, false, {}, {}}; }

TEST(Replays, OnlyWhatIsNewPasses) {
  Replays replays;
  EXPECT_TRUE(replays.is_new(5));
  EXPECT_FALSE(replays.is_new(5));
  EXPECT_TRUE(replays.is_new(3));  // overtaken on its way
  EXPECT_FALSE(replays.is_new(3));
  EXPECT_TRUE(replays.is_new(68));
  EXPECT_FALSE(replays.is_new(3));
  EXPECT_FALSE(replays.is_new(4));  // too late to be told from a copy
  EXPECT_TRUE(replays.is_new(6));
  EXPECT_TRUE(replays.is_new(1000));
  EXPECT_TRUE(replays.is_new(999));
}

TEST(Guard, SealsForOneReceiver) {
  Guard a = guard_of("host-a"), b = guard_of("host-b"), c = guard_of("host-c");
  EXPECT_FALSE(a.seal(b.self(), as_bytes("hello")));  // its card is not known
  introduce(a, b);
  introduce(a, c);
  introduce(b, c);
  const ByteVector datagram = a.seal(b.self(), as_bytes("hello")).value();
  const Guard::Opened opened = b.open(datagram);
  ASSERT_EQ(opened.what, What::message);
  EXPECT_EQ(opened.from, a.self());
  EXPECT_EQ(as_text(opened.content), "hello");
  EXPECT_EQ(b.open(datagram).what, What::nothing);   // a copy
  EXPECT_EQ(c.open(datagram).what, What::stranger);  // it is not for him
  ByteVector changed = a.seal(b.self(), as_bytes("hello")).value();
  changed[30] ^= std::byte{1};
  EXPECT_NE(b.open(changed).what, What::message);
}

TEST(Guard, AdmitsHostsOfItsClusterOnly) {
  Guard a = guard_of("host-a");
  EXPECT_THAT(refusal(a, guard_of("host-b", 1, {.role = security::Role::mover})), HasSubstr("not a host identity"));
  EXPECT_THAT(refusal(a, guard_of("host-b", 1, {.role = security::Role::transfer})), HasSubstr("not a host identity"));
  EXPECT_THAT(refusal(a, guard_of("host-b", 1, {.cluster = "other"})), HasSubstr("another cluster"));
  EXPECT_THAT(refusal(a, guard_of("host-b", 1, {.authority = 2})), HasSubstr("the certificate of"));
  EXPECT_EQ(refusal(a, guard_of("host-b", 1, {.role = security::Role::unsaid})), "");
  EXPECT_NE(refusal(a, guard_of("host-b", 1, {}, true)), "");  // a card that nobody vouches for
}

TEST(Guard, BelievesARecordOfWhoSignedIt) {
  Guard a = guard_of("host-a"), b = guard_of("host-b"), c = guard_of("host-c");
  const Slice record = b.sign(record_of("host-b", 1));
  EXPECT_THAT(a.open_record(record.bytes()).error().detail, HasSubstr("whose keys are not known"));
  introduce(a, b);
  introduce(a, c);
  EXPECT_EQ(a.open_record(record.bytes()).value(), record_of("host-b", 1));
  EXPECT_THAT(a.open_record(c.sign(record_of("host-b", 1)).bytes()).error().detail, HasSubstr("did not sign"));
  EXPECT_FALSE(a.open_record(b.sign(record_of("host-b", 2)).bytes()));  // keys are of one life
}

TEST(Guard, ALaterLifeTakesThePlaceOfTheFormer) {
  Guard a = guard_of("host-a"), first = guard_of("host-b", 10), second = guard_of("host-b", 20);
  introduce(a, first);
  introduce(a, second);
  EXPECT_TRUE(a.knows(second.self(), 20));
  const auto late = a.admit(first.card_of(first.self()).bytes());
  ASSERT_TRUE(late);
  EXPECT_FALSE(late->is_latest);
  EXPECT_TRUE(a.knows(second.self(), 20));
  // Whoever began too low is shown what is known of him.
  const ByteVector reminder = a.reminder(first.self());
  const auto shown = first.admit(first.open(reminder).content);
  ASSERT_TRUE(shown);
  EXPECT_EQ(shown->life, 20u);
  EXPECT_FALSE(shown->is_latest);
}

TEST(Guard, InPlainTextNothingIsSealedAndNothingSealedIsTaken) {
  Guard a = guard_of("host-a", 1, {}, true), b = guard_of("host-b", 1, {}, true);
  Guard other = guard_of("host-b", 1, {.cluster = "other"}, true), proved = guard_of("host-c");
  EXPECT_EQ(b.open(a.seal(b.self(), as_bytes("hello")).value()).what, What::message);
  EXPECT_EQ(other.open(a.seal(b.self(), as_bytes("hello")).value()).what, What::nothing);
  EXPECT_EQ(proved.open(a.seal(proved.self(), as_bytes("hello")).value()).what, What::nothing);
}

}  // namespace
}  // namespace dwcp::ass
