#include "engine/acp/council/orders.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "engine/acp/council/distances.hpp"
#include "engine/acp/council/standing.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/security/authority.hpp"
#include "tests/fuzz/damaged.hpp"

namespace dwcp::acp {
namespace {

const NodeId a("a"), b("b");

bool may(const NodeId& host, const Order& order) { return is_own_business(host, Caller(host, 7).command(order)); }

TEST(CouncilOrders, AHostSpeaksForItselfOnly) {
  EXPECT_TRUE(may(a, Claim{"g", a, Epoch(1)}));
  EXPECT_FALSE(may(a, Claim{"g", b, Epoch(1)}));
  EXPECT_TRUE(may(a, Intend{"g", a, b, Epoch(1)}));
  EXPECT_FALSE(may(b, Intend{"g", a, b, Epoch(1)}));
  EXPECT_FALSE(may(a, Settle{"g", Epoch(1), b, Side::destination, Verdict::handed_over}));
  EXPECT_FALSE(may(a, Forget{"g", b}));
  EXPECT_TRUE(may(b, TakeOver{"g", a, b, Epoch(1)}));
  EXPECT_FALSE(may(a, TakeOver{"g", a, b, Epoch(1)}));
  EXPECT_TRUE(may(b, Return{"g", Epoch(1), a, b}));
  EXPECT_FALSE(may(NodeId("c"), Return{"g", Epoch(1), a, b}));
  EXPECT_TRUE(may(a, Set{"rule", {}, Version(0)}));
  EXPECT_FALSE(may(a, Set{"deaths/b", {}, Version(0)}));
  EXPECT_TRUE(may(a, Set{"paths/a", {}, Version(0)}));
  EXPECT_FALSE(may(a, Set{"paths/b", {}, Version(0)}));
  EXPECT_TRUE(may(a, Set{"lineage", {}, Version(0)}));
  EXPECT_FALSE(may(a, Set{"lineage", {}, Version(1)}));
}

TEST(CouncilStanding, WhoWasCaughtGetsNoGuestsForAWhile) {
  const platform::WallTime until = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22) + std::chrono::hours(10);
  Registry registry;
  const Order caught = Set{"caught/a", write(Standing{1, until, {}}), Version(0)};
  registry.apply(Revision(1), Caller(b, 1).command(caught));
  const std::string why = why_no_guests(registry, a, until - std::chrono::seconds(1));
  EXPECT_NE(why.find("until 2026-12-22 10:00 UTC"), std::string::npos) << why;
  EXPECT_EQ(why_no_guests(registry, a, until), "");
  EXPECT_EQ(why_no_guests(registry, b, until - std::chrono::seconds(1)), "");
}

// Whoever kept the proof could else have the host shut out day after day.
TEST(CouncilStanding, WhatWasJudgedIsNotJudgedAgain) {
  const platform::WallTime when = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22);
  const auto proof = [](platform::WallTime said, std::uint64_t height) {
    simplex::Vote vote;
    vote.subject.height = simplex::Height(height);
    return Accusation{said, {vote, vote}};
  };
  const auto at = [](std::uint64_t log, std::uint64_t height) { return Place{log, simplex::Height(height)}; };
  const Standing first = after({}, proof(when, 7), at(1, 9));
  EXPECT_EQ(first.caught, 1u);
  const platform::WallTime later = first.until + std::chrono::seconds(1);
  EXPECT_EQ(after(first, proof(when, 12), at(1, 12)), first) << "it is in quarantine";
  EXPECT_EQ(after(first, proof(later, 7), at(1, 5000)), first);
  EXPECT_EQ(after(first, proof(later, 10), at(1, 5000)).caught, 2u);
  EXPECT_EQ(after(first, proof(later, 3), at(2, 4)).caught, 2u) << "another log";
  const Standing early = after({}, proof(when, 1000), at(1, 9));
  EXPECT_EQ(after(early, proof(early.until, 1000), at(1, 500)), early) << "signed ahead of its time";
}

// Who gave a command under another one's number would have that one's next command taken for answered.
TEST(CouncilOrders, ACallersNumbersAreItsOwn) {
  const Order rule = Set{"rule", {}, Version(0)};
  EXPECT_TRUE(is_own_business(a, Caller(a, 12).command(rule)));
  EXPECT_FALSE(is_own_business(a, Caller(b, 12).command(rule)));
  EXPECT_FALSE(is_own_business(a, Caller(NodeId("a/1"), 12).command(rule)));
  EXPECT_FALSE(is_own_business(a, {{"a/", 1}, rule}));
  EXPECT_FALSE(is_own_business(a, {{"council", 1}, rule}));
}

TEST(CouncilOrders, ForeignBytesAreReadOrRefused) {
  const ByteVector good =
      FieldWriter().put(std::uint64_t{1}).put_text("a").put_text("voucher").put_bytes(as_bytes("command")).take();
  Random random(1, "damage");
  for (int i = 0; i < 1000; ++i) {
    const ByteVector bytes = fuzz::damaged(good, 1, random);
    const auto order = parse_given(bytes);
    if (!order) continue;
    const ByteVector again = FieldWriter()
                                 .put(order->attempt)
                                 .put_text(order->by.text)
                                 .put_text(as_text(order->voucher))
                                 .put_bytes(order->command)
                                 .take();
    EXPECT_EQ(again, bytes);
  }
}

class CouncilVouchers : public ::testing::Test {
 protected:
  static constexpr auto day = std::chrono::sys_days(std::chrono::year(2025) / 12 / 1);
  static constexpr security::Validity validity{day, day + std::chrono::years(50)};

  std::shared_ptr<security::CredentialStore> certificate(const std::string& host) const {
    const auto issued =
        authority.issue(security::PeerName("test", NodeId(host)), validity, security::seeded_entropy(1, host));
    const security::Pem pem{issued.certificate, issued.key, root.certificate};
    return std::make_shared<security::CredentialStore>(
        security::Credentials::load(pem, day + std::chrono::hours(24)).value());
  }
  static ByteVector claim(const NodeId& host) { return write(Caller(host, 1).command(Claim{"g", host, Epoch(1)})); }

  platform::native::NativePlatform platform{
      platform::native::Options{.root = std::filesystem::temp_directory_path(), .lanes = 1, .compute_threads = 1}};
  const security::Issued root = security::Authority::create("test", validity, security::seeded_entropy(1, "root"));
  const security::Authority authority = security::Authority::load(root).value();
  const simplex::Digest log{std::byte{1}}, other_log{std::byte{2}};
};

TEST_F(CouncilVouchers, VotersBelieveWhatAHostHasSigned) {
  const Vouchers of_a(platform, certificate("a"), log), elsewhere(platform, certificate("a"), other_log);
  Vouchers voter(platform, certificate("v"), log);
  const auto stands = [&](ByteVector entry) { return voter.may_stand(Slice::adopt(std::move(entry))); };
  const ByteVector good = of_a.give(1, a, claim(a));
  EXPECT_TRUE(stands(good));
  EXPECT_TRUE(stands(good));
  ByteVector damaged = good;
  damaged.back() ^= std::byte{1};
  EXPECT_FALSE(stands(damaged));
  ByteVector another_attempt = good;
  another_attempt.front() ^= std::byte{1};
  EXPECT_FALSE(stands(another_attempt));
  EXPECT_FALSE(stands(of_a.give(1, b, claim(b))));  // in another one's name
  EXPECT_FALSE(stands(of_a.give(1, a, claim(b))));
  EXPECT_FALSE(stands(elsewhere.give(1, a, claim(a))));
  EXPECT_TRUE(stands(of_a.give(1, a, {})));  // a question
  EXPECT_FALSE(stands({}));
}

// Who kept it could else have the word of a host refuted again on any later day.
TEST_F(CouncilVouchers, WhatWasFoundLongAgoIsNotSaidNow) {
  const Vouchers of_a(platform, certificate("a"), log);
  Vouchers voter(platform, certificate("v"), log);
  const auto stands = [&](platform::WallTime when) {
    return voter.may_stand(Slice::adopt(of_a.give(1, a, write(Caller(a, 1).command(refutation(b, when))))));
  };
  const platform::WallTime now = platform.wall_time();
  EXPECT_TRUE(stands(now));
  EXPECT_FALSE(stands(now - std::chrono::minutes(6)));
  EXPECT_FALSE(stands(now + std::chrono::minutes(6)));
}

}  // namespace
}  // namespace dwcp::acp
