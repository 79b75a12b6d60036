// The rules by which a destination answers a Commit, and what a ledger's entries mean.
#include <gtest/gtest.h>

#include "engine/migration/handover/ledger.hpp"

namespace dwcp::migration {
namespace {

Entry destination_at(Step step) { return {VmId("v"), Epoch(5), Role::destination, step, {}}; }

TEST(AnswerCommit, PreparedGuestRuns) {
  EXPECT_EQ(answer_commit(destination_at(Step::prepared), GuestState::paused), CommitAnswer::run);
}

TEST(AnswerCommit, AGuestThatTheClusterWasAskedAboutRuns) {
  EXPECT_EQ(answer_commit(destination_at(Step::asked), GuestState::paused), CommitAnswer::run);
  EXPECT_EQ(answer_commit(destination_at(Step::asked), GuestState::absent), CommitAnswer::refuse);
}

TEST(AnswerCommit, PreparedButLostGuestIsRefused) {
  EXPECT_EQ(answer_commit(destination_at(Step::prepared), GuestState::absent), CommitAnswer::refuse);
}

TEST(AnswerCommit, OwnershipThatWasTakenIsNeverHandedBack) {
  for (const auto guest : {GuestState::absent, GuestState::paused, GuestState::running})
    EXPECT_EQ(answer_commit(destination_at(Step::owned), guest), CommitAnswer::running);
}

// A guest of that name runs here, and nothing tells that it is the one that is asked for.
TEST(AnswerCommit, WithoutAnEntryNothingIsProved) {
  EXPECT_EQ(answer_commit(std::nullopt, GuestState::running), CommitAnswer::unknown);
  EXPECT_EQ(answer_commit(std::nullopt, GuestState::paused), CommitAnswer::unknown);
  EXPECT_EQ(answer_commit(std::nullopt, GuestState::absent), CommitAnswer::refuse);
}

TEST(AnswerCommit, WhatWasGivenUpStaysGivenUp) {
  for (const auto step : {Step::intent, Step::aborted, Step::refused})
    EXPECT_EQ(answer_commit(destination_at(step), GuestState::paused), CommitAnswer::refuse);
}

TEST(Entries, SettledMeansThatNobodyWaitsForAWord) {
  EXPECT_FALSE(is_settled({VmId("v"), Epoch(1), Role::source, Step::committed, {}}));
  EXPECT_FALSE(is_settled({VmId("v"), Epoch(1), Role::source, Step::aborted, {}}));
  EXPECT_FALSE(is_settled({VmId("v"), Epoch(1), Role::source, Step::asking, {}}));
  EXPECT_FALSE(is_settled({VmId("v"), Epoch(1), Role::destination, Step::asked, {}}));
  EXPECT_TRUE(is_settled({VmId("v"), Epoch(1), Role::source, Step::rejected, {}}));
  EXPECT_TRUE(is_settled({VmId("v"), Epoch(1), Role::destination, Step::aborted, {}}));
  EXPECT_FALSE(is_settled({VmId("v"), Epoch(1), Role::destination, Step::prepared, {}}));
}

TEST(Entries, ComeBackFromTheirBytes) {
  const Entry entry{VmId("v"),
                    Epoch(9),
                    Role::source,
                    Step::committed,
                    {platform::parse_endpoint("10.0.0.1:4700").value()},
                    NodeId("host-b"),
                    "4dea22b3-1d52-d8f3-2516-782e98ab3fa0"};
  EXPECT_EQ(decode_entry(encode(entry)).value(), entry);
  ByteVector bytes = encode(entry);
  for (std::size_t length = 0; length < bytes.size(); ++length)
    EXPECT_FALSE(decode_entry(ByteSpan(bytes).first(length))) << length;
}

// Those that a cluster decides have flags, and are of version 4; agents that know no such thing read the others.
TEST(Entries, OfACluster) {
  Entry entry{VmId("v"), Epoch(9), Role::source, Step::committed, {}, NodeId("host-b"), "uuid"};
  EXPECT_EQ(encode(entry)[0], std::byte{3});
  entry.by_cluster = entry.whole = true;
  entry.step = Step::asking;
  ByteVector bytes = encode(entry);
  EXPECT_EQ(bytes[0], std::byte{4});
  EXPECT_EQ(decode_entry(bytes).value(), entry);
  for (std::size_t length = 0; length < bytes.size(); ++length)
    EXPECT_FALSE(decode_entry(ByteSpan(bytes).first(length))) << length;
  bytes.back() = std::byte{4};
  EXPECT_FALSE(decode_entry(bytes));
  bytes.pop_back();
  bytes[0] = std::byte{3};
  EXPECT_FALSE(decode_entry(bytes));  // there was no such step
}

// Version 2 had no UUID, and version 1 no name of the other node.
TEST(Entries, OfOlderVersionsAreRead) {
  Entry entry{VmId("v"), Epoch(9), Role::destination, Step::prepared, {}, NodeId("host-a")};
  ByteVector bytes = encode(entry);
  bytes.resize(bytes.size() - 2);  // the empty UUID
  bytes[0] = std::byte{2};
  EXPECT_EQ(decode_entry(bytes).value(), entry);
  bytes.resize(bytes.size() - 2 - entry.partner.text.size());
  bytes[0] = std::byte{1};
  entry.partner = NodeId();
  EXPECT_EQ(decode_entry(bytes).value(), entry);
}

TEST(Entries, GuestsOfOneNameAreToldApart) {
  const Entry entry{VmId("debian12"), Epoch(1), Role::source, Step::done, {}, {}, "a"};
  EXPECT_TRUE(same_guest(entry, VmId("debian12"), "a"));
  EXPECT_FALSE(same_guest(entry, VmId("debian12"), "b"));
  EXPECT_TRUE(same_guest(entry, VmId("renamed"), "a"));
  EXPECT_TRUE(same_guest(entry, VmId("debian12"), ""));
  EXPECT_FALSE(same_guest(entry, VmId("other"), ""));
  const Entry older{VmId("debian12"), Epoch(1), Role::source, Step::done, {}};
  EXPECT_TRUE(same_guest(older, VmId("debian12"), "a"));
  EXPECT_FALSE(same_guest(older, VmId("other"), "a"));
}

ByteVector entry_bytes(std::uint8_t version, std::uint8_t role, std::uint8_t step, std::uint8_t paths = 0,
                       const ByteVector& flags = {}, const char* path = "10.0.0.1:4700") {
  FieldWriter out;
  out.put(version).put_text("v").put<std::uint64_t>(9).put(role).put(step).put(paths);
  for (unsigned i = 0; i < paths; ++i) out.put_text(path);
  return out.put_text("host-b").put_text("uuid").put_bytes(flags).take();
}

// Journals outlive releases.
TEST(Entries, StandInTheJournalFieldByField) {
  Entry entry{VmId("v"), Epoch(9), Role::source, Step::serving, {}, NodeId("host-b"), "uuid"};
  const auto expect = [&](const ByteVector& bytes) {
    EXPECT_EQ(encode(entry), bytes);
    EXPECT_EQ(decode_entry(bytes).value(), entry);
  };
  entry.peer.resize(64, platform::parse_endpoint("10.0.0.1:4700").value());
  expect(entry_bytes(3, 1, 10, 64));
  entry = {VmId("v"), Epoch(9), Role::destination, Step::asked, {}, NodeId("host-b"), "uuid", true};
  expect(entry_bytes(4, 2, 12, 0, {std::byte{1}}));
  entry.whole = true;
  expect(entry_bytes(4, 2, 12, 0, {std::byte{3}}));
}

TEST(Entries, ThatAreDamagedSayHow) {
  const ByteVector flags{std::byte{1}};
  const std::vector<std::pair<ByteVector, std::string>> wrong{
      {entry_bytes(0, 1, 1), "entry of unknown version 0"},
      {entry_bytes(5, 1, 1, 0, flags), "entry of unknown version 5"},
      {entry_bytes(3, 0, 1), "entry is damaged"},
      {entry_bytes(3, 3, 1), "entry is damaged"},
      {entry_bytes(3, 1, 0), "entry is damaged"},
      {entry_bytes(3, 1, 11), "entry is damaged"},
      {entry_bytes(4, 1, 13, 0, flags), "entry is damaged"},
      {entry_bytes(3, 1, 1, 65), "entry is damaged"},
      {entry_bytes(4, 1, 1, 0, {std::byte{2}}), "entry has unknown flags"},
      {entry_bytes(4, 1, 1, 0, {std::byte{5}}), "entry has unknown flags"},
      {entry_bytes(4, 1, 1), "entry has a wrong length"},
      {entry_bytes(3, 1, 1, 0, flags), "entry has a wrong length"}};
  for (const auto& [bytes, how] : wrong) {
    const auto entry = decode_entry(bytes);
    EXPECT_EQ(entry ? "" : entry.error().message(), "storage failed: ownership journal: " + how);
  }
  const auto entry = decode_entry(entry_bytes(3, 1, 1, 1, {}, "nowhere"));
  EXPECT_EQ(entry ? "" : entry.error().message(), platform::parse_endpoint("nowhere").error().message());
}

}  // namespace
}  // namespace dwcp::migration
