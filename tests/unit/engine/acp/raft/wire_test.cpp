#include <gtest/gtest.h>

#include "engine/acp/raft/message.hpp"
#include "tests/fuzz/damaged.hpp"
#include "tests/fuzz/raft/check.hpp"

namespace dwcp::acp::raft {
namespace {

TEST(RaftWire, DamagedExamplesAreReadOrRefused) {
  Random random(1, "damage");
  for (const ByteVector& example : testing::examples()) {
    EXPECT_EQ(testing::check_bytes(example), "");
    for (int i = 0; i < 4000; ++i) ASSERT_EQ(testing::check_bytes(fuzz::damaged(example, 1, random)), "");
  }
}

TEST(RaftWire, EntriesShareTheMessagesMemory) {
  Message message{.kind = MessageKind::append, .from = MemberId(1), .to = MemberId(2), .index = Index(7)};
  message.entries = {{Term(1), Index(8), EntryKind::command, Slice::copy_of(as_bytes("abc"))}};
  const Slice bytes = Slice::adopt(encode(message));
  const auto read = decode(bytes);
  ASSERT_TRUE(read);
  ASSERT_EQ(read->entries.size(), 1u);
  EXPECT_EQ(read->entries[0].index, Index(8));
  EXPECT_EQ(as_text(read->entries[0].data.bytes()), "abc");
  EXPECT_EQ(read->entries[0].data.bytes().data(), bytes.bytes().data() + bytes.size() - 3);
}

TEST(RaftWire, SaysWhatIsWrong) {
  ByteVector bytes = encode(Message{.kind = MessageKind::heartbeat, .from = MemberId(1), .to = MemberId(2)});
  bytes[0] = std::byte{9};
  EXPECT_EQ(decode(Slice::adopt(bytes)).error().message(),
            "protocol error: invalid Raft message: version 9, expected 1: update this host");
}

}  // namespace
}  // namespace dwcp::acp::raft
