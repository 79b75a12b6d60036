#include "engine/amst/lies.hpp"

#include <gmock/gmock.h>

namespace dwcp::amst {
namespace {

// Says what it was told to say, whatever the truth is.
class Parrot final : public platform::Liar {
 public:
  explicit Parrot(std::vector<ByteVector> words) : words_(std::move(words)) {}
  std::vector<ByteVector> instead_of(std::string_view, ByteVector) override { return words_; }

 private:
  std::vector<ByteVector> words_;
};

ByteVector bytes(std::size_t size) { return ByteVector(size, std::byte{7}); }

std::vector<Slice> said_instead(std::vector<ByteVector> words) {
  Parrot liar(std::move(words));
  const std::vector<Slice> truth(2, Slice::adopt(bytes(3)));
  return lied_payload(liar, truth, Bytes(10));
}

TEST(Lies, AChunkIsNeverLeftOutNorLargerThanAgreed) {
  EXPECT_EQ(said_instead({bytes(5)}).size(), 1u);
  for (const auto& words : std::vector<std::vector<ByteVector>>{{}, {bytes(0)}, {bytes(11)}})
    EXPECT_EQ(said_instead(words).size(), 2u);
}

// What its checksum gives away would never get to those who have to stand it.
TEST(Lies, FramesHaveTheChecksumOfTheLie) {
  FieldWriter lie;
  lie.put(static_cast<std::uint8_t>(wire::FrameType::message)).put(std::uint64_t{9}).put_bytes(bytes(4));
  Parrot liar({lie.take(), bytes(2)});
  ByteVector out;
  append_lied_frames(liar, out, wire::FrameType::acknowledge, 5, 0, bytes(1));
  EXPECT_EQ(out, wire::write_frame(wire::FrameType::message, 5, 9, bytes(4)));
}

TEST(Lies, AChunkMayBeAsLargeAsAgreed) { EXPECT_EQ(said_instead({bytes(10)}).at(0).size(), 10u); }

TEST(Lies, ALiarIsGivenTheWholeTruth) {
  struct Honest final : platform::Liar {
    std::vector<ByteVector> instead_of(std::string_view, ByteVector truth) override { return {truth}; }
  } liar;
  const auto said = lied_payload(liar, {Slice::copy_of(as_bytes("ab")), Slice::copy_of(as_bytes("c"))}, Bytes(10));
  EXPECT_EQ(as_text(said.at(0).bytes()), "abc");
}

}  // namespace
}  // namespace dwcp::amst
