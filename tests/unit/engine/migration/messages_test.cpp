#include "engine/migration/wire/messages.hpp"

#include <gtest/gtest.h>

#include "engine/base/random.hpp"

namespace dwcp::migration {
namespace {

Message every_kind(std::size_t index) {
  const std::vector<Message> all{
      Offer{VmId("web-1"), Epoch(7), NodeId("ny"),
            GuestOffer{{GuestState::absent, GiB(4), 8, "uuid"}, {Movement::post_copy, true, 40}, "<offer/>"}, MiB(256),
            MiB(128), Offer::Window{{VmId("web-1"), Epoch(5)}, 321}},
      Accept{17, "<agreed/>"},
      Refuse{403, "no memory"},
      Missing{{{1, PageIndex(17), Version(3)}, {2, PageIndex(1), Version(9)}}},
      StreamEnd{1, 2, 3},
      Prepared{Epoch(7)},
      Commit{VmId("web-1"), Epoch(7)},
      Running{Epoch(7)},
      CannotRun{Epoch(7), "gone"},
      Abort{VmId("web-1"), Epoch(7)},
      Aborted{Epoch(7)},
      Asking{VmId("web-1"), Epoch(7)},
  };
  if (index == all.size() + 1) return Staged{};
  if (index == all.size() + 2) return Schedule{true};
  if (index == all.size() + 3) return Warnings{{"no route"}};
  return index == all.size() ? Check{std::get<Offer>(all.front())} : all.at(index);
}

TEST(Messages, EveryKindComesBackByteForByte) {
  for (std::size_t kind = 0; kind < std::variant_size_v<Message>; ++kind) {
    const ByteVector bytes = encode(every_kind(kind));
    const auto back = decode(bytes);
    ASSERT_TRUE(back) << back.error().message();
    EXPECT_EQ(back->index(), kind);
    EXPECT_EQ(encode(*back), bytes) << name_of(*back);
  }
}

TEST(Messages, EveryTruncationIsAnErrorThatNamesTheMessage) {
  for (std::size_t kind = 0; kind < std::variant_size_v<Message>; ++kind) {
    const ByteVector bytes = encode(every_kind(kind));
    for (std::size_t length = 1; length < bytes.size(); ++length) {
      const auto result = decode(ByteSpan(bytes).first(length));
      if (length == encode(Accept{17}).size() && kind == 1) continue;  // as version 3 says it
      ASSERT_FALSE(result) << "kind " << kind << " cut to " << length;
    }
  }
}

// As agents of version 3 write and read them.
TEST(Messages, OfTheVersionBeforeAreSpoken) {
  Offer offer = std::get<Offer>(every_kind(0));
  const std::size_t newest = encode(offer).size();
  offer.version = 3;
  const ByteVector bytes = encode(offer);
  EXPECT_EQ(bytes.size() + 2 + 4 + 1, newest);  // without the UUID, and whether it recovers
  const auto back = decode(bytes);
  ASSERT_TRUE(back) << back.error().message();
  EXPECT_EQ(std::get<Offer>(*back).guest.guest.uuid, "");
  EXPECT_EQ(std::get<Offer>(*back).guest.description, "<offer/>");
  EXPECT_EQ(encode(Accept{17}).size(), 1u + 1 + 8);
}

TEST(Messages, TrailingBytesAreRefused) {
  ByteVector bytes = encode(Prepared{Epoch(1)});
  bytes.push_back(std::byte{0});
  EXPECT_EQ(decode(bytes).error().code, Errc::protocol_error);
}

TEST(Messages, AWindowIsThereOrNot) {
  ByteVector bytes = encode(Accept{17});
  bytes[1] = std::byte{2};
  EXPECT_EQ(decode(bytes).error().code, Errc::protocol_error);
  const auto none = decode(encode(Accept{}));
  ASSERT_TRUE(none);
  EXPECT_FALSE(std::get<Accept>(*none).window_from);
}

TEST(Messages, AnotherVersionIsNamed) {
  ByteVector bytes = encode(every_kind(0));
  bytes[1] = std::byte{9};
  const auto result = decode(bytes);
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, Errc::version_mismatch);
  EXPECT_NE(result.error().message().find("version 9"), std::string::npos);
}

TEST(Messages, GarbageNeverCrashes) {
  Random random(42);
  for (int round = 0; round < 20'000; ++round) {
    ByteVector bytes(random.below(64));
    for (auto& b : bytes) b = static_cast<std::byte>(random());
    if (auto message = decode(bytes)) {
      EXPECT_EQ(encode(*message), bytes);
    }
  }
}

// Agents of other releases read these bytes: a field that moves on both sides at once would pass the tests above.
TEST(Messages, StandOnTheWireFieldByField) {
  using U8 = std::uint8_t;
  using U32 = std::uint32_t;
  using U64 = std::uint64_t;
  const auto kind = [](U8 number) { return FieldWriter().put(number); };
  FieldWriter offer = kind(1).put<std::uint16_t>(4).put_text("web-1").put<U64>(7).put_text("ny");
  offer.put(GiB(4).value).put<U32>(8).put(MiB(256).value).put(MiB(128).value);
  offer.put<U8>(1).put_text("web-1").put<U64>(5).put<U64>(321);
  offer.put<U8>(2).put<U8>(1).put<U32>(40).put_text("<offer/>").put_text("uuid").put<U8>(0);
  std::vector<std::pair<std::string_view, ByteVector>> wire{
      {"Offer", offer.take()},
      {"Accept", kind(2).put<U8>(1).put<U64>(17).put_text("<agreed/>").take()},
      {"Refuse", kind(3).put<U32>(403).put_text("no memory").take()},
      {"Missing", kind(4).put<U32>(2).put<U32>(1).put<U64>(17).put<U64>(3).put<U32>(2).put<U64>(1).put<U64>(9).take()},
      {"StreamEnd", kind(5).put<U64>(1).put<U64>(2).put<U64>(3).take()},
      {"Prepared", kind(6).put<U64>(7).take()},
      {"Commit", kind(7).put_text("web-1").put<U64>(7).take()},
      {"Running", kind(8).put<U64>(7).take()},
      {"CannotRun", kind(9).put<U64>(7).put_text("gone").take()},
      {"Abort", kind(10).put_text("web-1").put<U64>(7).take()},
      {"Aborted", kind(11).put<U64>(7).take()},
      {"Asking", kind(12).put_text("web-1").put<U64>(7).take()}};
  wire.emplace_back("Check", wire.front().second).second.front() = std::byte{13};
  wire.emplace_back("Staged", kind(14).take());
  wire.emplace_back("Schedule", kind(15).put<std::uint8_t>(1).take());
  wire.emplace_back("Warnings", kind(16).put<std::uint8_t>(1).put_text("no route").take());
  ASSERT_EQ(wire.size(), std::variant_size_v<Message>);
  for (std::size_t index = 0; index < wire.size(); ++index) {
    EXPECT_EQ(name_of(every_kind(index)), wire[index].first);
    EXPECT_EQ(encode(every_kind(index)), wire[index].second) << wire[index].first;
  }
}

std::string objection_to_bytes(const ByteVector& bytes) {
  const auto message = decode(bytes);
  return message ? "" : message.error().message();
}

ByteVector bare_offer(std::uint16_t version, std::uint8_t window, std::uint8_t movement, std::uint8_t copy_disks,
                      std::uint8_t recover) {
  FieldWriter out;
  out.put<std::uint8_t>(1).put(version).put_text("v").put<std::uint64_t>(1).put_text("a");
  out.put<std::uint64_t>(4096).put<std::uint32_t>(1).put<std::uint64_t>(0).put<std::uint64_t>(0);
  out.put(window).put(movement).put(copy_disks).put<std::uint32_t>(0).put_text("");
  if (version >= 4) out.put_text("").put(recover);
  return out.take();
}

TEST(Messages, AnOfferHoldsWhatItsVersionKnowsAndNothingElse) {
  for (const ByteVector& good : {bare_offer(3, 0, 1, 0, 0), bare_offer(3, 0, 2, 1, 0), bare_offer(4, 0, 2, 0, 1),
                                 bare_offer(5, 0, 3, 0, 0), bare_offer(6, 0, 3, 1, 1)}) {
    ASSERT_EQ(objection_to_bytes(good), "");
    EXPECT_EQ(encode(*decode(good)), good);
  }
  const std::string version = "no common protocol version: the peer speaks migration version ";
  const std::string has = "protocol error: an Offer has movement ", right = ", and 0 or 1 for the flags";
  const std::vector<std::pair<ByteVector, std::string>> wrong{
      {bare_offer(2, 0, 1, 0, 0), version + "2, this agent versions 3 to 6"},
      {bare_offer(7, 0, 1, 0, 0), version + "7, this agent versions 3 to 6"},
      {bare_offer(4, 2, 1, 0, 0), "protocol error: the kept window of an Offer is neither present (1) nor absent (0)"},
      {bare_offer(4, 0, 0, 1, 0), has + "0, copy_disks 1 and recover 0; expected movement 1 to 2" + right},
      {bare_offer(4, 0, 3, 0, 1), has + "3, copy_disks 0 and recover 1; expected movement 1 to 2" + right},
      {bare_offer(5, 0, 4, 0, 0), has + "4, copy_disks 0 and recover 0; expected movement 1 to 3" + right},
      {bare_offer(5, 0, 1, 2, 0), has + "1, copy_disks 2 and recover 0; expected movement 1 to 3" + right},
      {bare_offer(5, 0, 1, 0, 2), has + "1, copy_disks 0 and recover 2; expected movement 1 to 3" + right}};
  for (const auto& [bytes, objection] : wrong) EXPECT_EQ(objection_to_bytes(bytes), objection);
}

TEST(Messages, WhatIsCutShortIsToldAsThatAndNotByWhatItLacks) {
  ByteVector offer = bare_offer(4, 0, 1, 0, 0), accept = encode(Accept{17});
  offer.resize(20);
  accept.resize(5);
  EXPECT_EQ(objection_to_bytes(offer), "protocol error: Offer has a wrong length of 20 bytes");
  EXPECT_EQ(objection_to_bytes(accept), "protocol error: Accept has a wrong length of 5 bytes");
  EXPECT_EQ(objection_to_bytes({}), "protocol error: unknown migration message of kind 0");
  EXPECT_EQ(objection_to_bytes({std::byte{17}}), "protocol error: unknown migration message of kind 17");
}

TEST(Messages, AnAcceptIsWrittenInOneWayOnly) {
  EXPECT_EQ(objection_to_bytes(FieldWriter().put<std::uint8_t>(2).put<std::uint8_t>(0).put_text("").take()),
            "protocol error: an Accept ends with an empty answer");
  EXPECT_EQ(objection_to_bytes({std::byte{2}, std::byte{2}}),
            "protocol error: the kept window of an Accept is neither present (1) nor absent (0)");
}

TEST(Messages, NameSoManyMissingPagesAndNoMore) {
  Missing missing;
  missing.pages.resize(missing_pages_max, {1, PageIndex(2), Version(3)});
  EXPECT_EQ(objection_to_bytes(encode(missing)), "");
  missing.pages.push_back(missing.pages.back());
  EXPECT_EQ(objection_to_bytes(encode(missing)),
            "protocol error: a Missing message lists 2049 pages; the maximum is 2048");
}

TEST(Messages, LongReasonsAreClipped) {
  const std::string reason = "why" + std::string(70'000, '?');
  EXPECT_EQ(std::get<Refuse>(decode(encode(Refuse{1, reason})).value()).reason, reason.substr(0, 4096));
  EXPECT_EQ(std::get<CannotRun>(decode(encode(CannotRun{Epoch(1), reason})).value()).reason, reason.substr(0, 4096));
}

}  // namespace
}  // namespace dwcp::migration
