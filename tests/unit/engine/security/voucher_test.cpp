#include "engine/security/voucher.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "engine/security/agent_key.hpp"
#include "engine/security/shared_checks.hpp"
#include "tests/unit/engine/security/cluster.hpp"

namespace dwcp::security {
namespace {

using namespace test;
using testing::HasSubstr;

std::string reason(const Credentials& ours, ByteSpan voucher, WallTime now = today) {
  const auto vouched = check_voucher(ours, voucher, now);
  if (vouched) return "";
  EXPECT_EQ(vouched.error().code, make_error_code(Errc::untrusted));
  return vouched.error().detail;
}

TEST(Voucher, SaysWhoVouchesForWhat) {
  const Cluster cluster;
  const ByteVector voucher = vouch(*cluster.node("host-a"), as_bytes("a key"));
  const auto vouched = check_voucher(*cluster.node("host-b"), voucher, today);
  ASSERT_TRUE(vouched);
  EXPECT_EQ(vouched->by, PeerName("prod", NodeId("host-a")));
  EXPECT_EQ(as_text(vouched->statement), "a key");
}

TEST(Voucher, IsRefusedWithAReason) {
  const Cluster cluster, other(2);
  const auto ours = cluster.node("host-b");
  const ByteVector good = vouch(*cluster.node("host-a"), as_bytes("a key"));
  EXPECT_THAT(reason(*ours, good, today + 24h * 400), HasSubstr("certificate has expired"));
  EXPECT_THAT(reason(*ours, vouch(*other.node("host-a"), as_bytes("a key"))), HasSubstr("the certificate of"));
  ByteVector changed = good;
  const std::string_view text = as_text(changed);
  changed[text.find("a key")] = std::byte{'b'};
  EXPECT_THAT(reason(*ours, changed), HasSubstr("did not sign"));
  EXPECT_THAT(reason(*ours, ByteSpan(good).first(40)), HasSubstr("cannot be read"));
  const auto person = Credentials::load(cluster.pem("ann", this_year, "prod", Role::admin), today).value();
  EXPECT_THAT(reason(*ours, vouch(*person, as_bytes("a key"))), HasSubstr("not a host identity"));
}

TEST(Voucher, ASharedCheckHoldsOnlyForTheSameTrustAndTime) {
  const Cluster cluster, other(2);
  const ByteVector voucher = vouch(*cluster.node("host-a"), as_bytes("a key"));
  share_checks = true;
  EXPECT_TRUE(check_voucher(*cluster.node("host-b"), ByteVector(voucher), today));
  EXPECT_EQ(as_text(check_voucher(*cluster.node("host-c"), voucher, today).value().statement), "a key");
  EXPECT_FALSE(check_voucher(*other.node("host-b"), voucher, today));
  EXPECT_FALSE(check_voucher(*cluster.node("host-b"), voucher, today + 24h * 400));
  share_checks = false;
}

TEST(AgentKey, SignsAndAgrees) {
  const AgentKey a(seeded_entropy(1, "a")), b(seeded_entropy(1, "b")), c(seeded_entropy(1, "c"));
  const Signature signature = a.sign(as_bytes("text"));
  EXPECT_TRUE(is_signed(as_bytes("text"), signature, a.public_key()));
  EXPECT_FALSE(is_signed(as_bytes("test"), signature, a.public_key()));
  EXPECT_FALSE(is_signed(as_bytes("text"), signature, b.public_key()));
  const PairSecret secret = a.secret_with(b.public_key()).value();
  EXPECT_EQ(secret, b.secret_with(a.public_key()).value());
  EXPECT_NE(secret, c.secret_with(a.public_key()).value());
  EXPECT_FALSE(a.secret_with(AgentPublicKey{}));  // a point of small order: everybody would know the secret
  EXPECT_TRUE(equal(tag_of(as_bytes("text"), secret), tag_of(as_bytes("text"), secret)));
  EXPECT_FALSE(equal(tag_of(as_bytes("text"), secret), tag_of(as_bytes("test"), secret)));
  PairSecret counted{};
  for (std::size_t i = 0; i < counted.size(); ++i) counted[i] = std::byte(i);
  // By Python: hmac.new(bytes(range(32)), b"text", "sha256").hexdigest()[:32]
  constexpr std::array<std::uint8_t, 16> known{0x27, 0xa0, 0xea, 0xba, 0xf3, 0x4a, 0x36, 0x23,
                                               0x82, 0x7e, 0x82, 0x71, 0x3f, 0x14, 0x6e, 0x82};
  EXPECT_TRUE(equal(tag_of(as_bytes("text"), counted), std::bit_cast<Tag>(known)));
}

}  // namespace
}  // namespace dwcp::security
