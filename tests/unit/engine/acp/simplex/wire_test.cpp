#include <gtest/gtest.h>

#include "engine/acp/simplex/message.hpp"
#include "tests/fuzz/damaged.hpp"
#include "tests/fuzz/simplex/check.hpp"

namespace dwcp::acp::simplex {
namespace {

TEST(SimplexWire, DamagedExamplesAreReadOrRefused) {
  Random random(1, "damage");
  for (const ByteVector& example : testing::examples()) {
    EXPECT_EQ(testing::check_bytes(example), "");
    for (int i = 0; i < 1000; ++i) ASSERT_EQ(testing::check_bytes(fuzz::damaged(example, 1, random)), "");
  }
}

TEST(SimplexWire, CommandsShareTheMessagesMemory) {
  Message message{.from = Voter(1), .to = Voter(2)};
  message.parcel.commands.push_back(Slice::copy_of(as_bytes("abc")));
  const Slice bytes = Slice::adopt(encode(message));
  const auto read = decode(bytes);
  ASSERT_TRUE(read);
  ASSERT_EQ(read->parcel.commands.size(), 1u);
  EXPECT_EQ(as_text(read->parcel.commands[0].bytes()), "abc");
  EXPECT_EQ(read->parcel.commands[0].bytes().data(), bytes.bytes().data() + bytes.size() - 3);
}

TEST(SimplexWire, SaysWhatIsWrong) {
  ByteVector bytes = encode(Message{.from = Voter(1), .to = Voter(2)});
  bytes[0] = std::byte{9};
  EXPECT_EQ(decode(Slice::adopt(bytes)).error().message(),
            "protocol error: invalid Simplex message: version 9, expected 1: update this host");
}

}  // namespace
}  // namespace dwcp::acp::simplex
