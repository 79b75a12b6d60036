// A piece of a pipe on the wire, and what is said of bytes that are none.
#include "engine/migration/pipes/pipe_chunks.hpp"

#include <gmock/gmock.h>

namespace dwcp::migration::pipe_chunks_test {
namespace {

constexpr std::size_t head_size = 19, flags_at = 4, codec_at = 6;

// Empty: it is taken.
std::string objection(ByteSpan payload) {
  const auto piece = decode_pipe_piece(payload);
  return piece ? "" : piece.error().message();
}
std::string objection(const PipePiece& piece) { return objection(encode(piece).bytes()); }
std::string refused(const std::string& what) { return "protocol error: a pipe segment " + what; }
const PipePiece abc{.pipe = 1, .traits = {}, .size = 3, .bytes = as_bytes("abc")};

TEST(PipeChunks, AreTheirHeadAndTheirBytes) {
  const PipePiece piece{.pipe = 0x0105,
                        .traits = {.purpose = 9, .urgent = true},
                        .codec = hde::WireCodec::lz4,
                        .offset = 0x0207,
                        .size = 0x0308,
                        .bytes = as_bytes("ab")};
  const std::string head("\5\1\0\0\2\11\1\7\2\0\0\0\0\0\0\10\3\0\0", head_size);
  EXPECT_EQ(as_text(encode_head(piece).bytes()), head);
  const Slice payload = encode(piece);
  EXPECT_EQ(as_text(payload.bytes()), head + "ab");
  EXPECT_EQ(as_text(encode(decode_pipe_piece(payload.bytes()).value()).bytes()), head + "ab");
}

TEST(PipeChunks, HaveABitForEachFlagAndDoNotTellOfDisks) {
  for (unsigned flags = 0; flags < 8; ++flags) {
    PipePiece piece = abc;
    piece.end = (flags & 1) != 0;
    piece.traits = {.urgent = (flags & 2) != 0, .compress = (flags & 4) != 0, .disk = true};
    const Slice payload = encode(piece);
    EXPECT_EQ(std::to_integer<unsigned>(payload.bytes()[flags_at]), flags);
    const PipePiece back = decode_pipe_piece(payload.bytes()).value();
    EXPECT_EQ(std::tuple(back.end, back.traits.urgent, back.traits.compress, back.traits.disk),
              std::tuple(piece.end, piece.traits.urgent, piece.traits.compress, false));
  }
}

TEST(PipeChunks, WithAHeadThatIsCutOrUnknownAreRefused) {
  const Slice good = encode(abc);
  EXPECT_EQ(objection(good.bytes().first(head_size - 1)), refused("of 18 bytes is shorter than its header"));
  const auto with = [&](std::size_t at, std::uint8_t value) {
    ByteVector bytes(good.bytes().begin(), good.bytes().end());
    bytes[at] = std::byte{value};
    return objection(bytes);
  };
  EXPECT_EQ(with(flags_at, 8), refused("has unknown flags 8"));
  EXPECT_EQ(with(codec_at, 2), "");
  EXPECT_EQ(with(codec_at, 3), refused("has unknown codec 3"));
  EXPECT_EQ(with(0, 0), refused("names pipe 0; pipes are numbered from 1"));
}

TEST(PipeChunks, AreAsLargeAsTheySayAndWithinBounds) {
  PipePiece piece = abc;
  for (const std::uint32_t size : {2u, 4u}) {
    piece.size = size;
    EXPECT_EQ(objection(piece), refused("declares " + std::to_string(size) + " bytes but holds 3"));
  }
  piece.codec = hde::WireCodec::zstd;
  piece.size = 262'144;
  EXPECT_EQ(objection(piece), "");
  ++piece.size;
  EXPECT_EQ(objection(piece), refused("holds 262145 bytes; the maximum is 256 KiB"));
  piece = abc;
  piece.offset = ~std::uint64_t{0} - 3;
  EXPECT_EQ(objection(piece), "");
  ++piece.offset;
  EXPECT_EQ(objection(piece), refused("has an offset out of range"));
}

TEST(PipeChunks, AreEmptyOnlyAtTheEnd) {
  PipePiece piece{.pipe = 1, .traits = {}, .codec = hde::WireCodec::lz4, .bytes = {}};
  EXPECT_EQ(objection(piece), refused("is empty and not the last one"));
  piece.end = true;
  EXPECT_EQ(objection(piece), "");
  EXPECT_EQ(unpack(piece).value(), ByteVector());
  piece.bytes = abc.bytes;
  EXPECT_EQ(objection(piece), refused("is empty and not the last one"));
}

TEST(PipeChunks, UnpackToWhatTheySayOrNotAtAll) {
  const ByteVector plain(5000, std::byte{'x'});
  ByteVector packed(plain.size());
  packed.resize(hde::compress(hde::Codec::zstd1, plain, packed).value());
  PipePiece piece{.pipe = 1, .traits = {}, .codec = hde::WireCodec::zstd, .size = 5000, .bytes = packed};
  EXPECT_EQ(unpack(piece).value(), plain);
  ++piece.size;
  const auto wrong = unpack(piece);
  ASSERT_FALSE(wrong);
  EXPECT_EQ(wrong.error().message(), refused("does not decompress"));
}

}  // namespace
}  // namespace dwcp::migration::pipe_chunks_test
