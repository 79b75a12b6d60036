#include "engine/migration/wire/stream_chunks.hpp"

#include <gtest/gtest.h>

#include "engine/base/random.hpp"

namespace dwcp::migration::stream_chunks_test {
namespace {

using qemu_stream::Part;

ByteVector text_of(std::size_t size) {
  ByteVector bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::byte>("virtio-net"[i % 10]);
  return bytes;
}

OpaquePiece packed(const ByteVector& bytes, ByteVector& into) {
  into.resize(bytes.size());
  into.resize(hde::compress(hde::Codec::zstd3, bytes, into).value());
  return {Part::tail, true, 77, into, hde::WireCodec::zstd, static_cast<std::uint32_t>(bytes.size())};
}

// As agents that do not know compressed ones write and read them.
TEST(StreamChunks, APlainPieceIsItsHeadAndItsBytes) {
  const ByteVector bytes = text_of(100);
  const Slice payload = encode(OpaquePiece{Part::tail, true, 77, bytes});
  ASSERT_EQ(payload.size(), 110u);
  EXPECT_EQ(std::to_integer<int>(payload.bytes()[0]), 2);
  EXPECT_EQ(std::to_integer<int>(payload.bytes()[1]), 1);
  const auto back = decode_opaque(payload.bytes());
  ASSERT_TRUE(back) << back.error().message();
  EXPECT_TRUE(back->part == Part::tail && back->ram_ended && back->offset == 77);
  EXPECT_TRUE(std::ranges::equal(back->bytes, bytes));
}

TEST(StreamChunks, ACompressedPieceGivesBackItsBytes) {
  const ByteVector bytes = text_of(32768);
  ByteVector small;
  const Slice payload = encode(packed(bytes, small));
  EXPECT_LT(payload.size(), 1000u);
  const auto back = decode_opaque(payload.bytes());
  ASSERT_TRUE(back) << back.error().message();
  EXPECT_TRUE(back->part == Part::tail && back->ram_ended && back->offset == 77);
  const auto out = unpack(*back);
  ASSERT_TRUE(out) << out.error().message();
  EXPECT_EQ(*out, bytes);
}

TEST(StreamChunks, APieceThatSaysTooMuchIsRefusedBeforeMemoryIsTaken) {
  ByteVector small;
  OpaquePiece piece = packed(text_of(32768), small);
  piece.size = static_cast<std::uint32_t>(opaque_piece_max.value) + 1;
  const auto back = decode_opaque(encode(piece).bytes());
  ASSERT_FALSE(back);
  EXPECT_EQ(back.error().code, Errc::protocol_error);
}

// Whatever a peer sends: an error, or as many bytes as it said.
TEST(StreamChunks, DamagedPiecesAreErrorsOrAsLargeAsTheySay) {
  ByteVector small;
  const Slice good = encode(packed(text_of(32768), small));
  Random random(1, "damage");
  unsigned refused = 0;
  for (int i = 0; i < 20000; ++i) {
    ByteVector bytes(good.bytes().begin(), good.bytes().end());
    bytes.resize(1 + random.below(bytes.size()));
    for (std::uint64_t n = random.below(4); n > 0; --n)
      bytes[random.below(bytes.size())] = static_cast<std::byte>(random.below(256));
    const auto piece = decode_opaque(bytes);
    if (!piece || piece->codec == hde::WireCodec::stored) continue;
    const auto out = unpack(*piece);
    refused += out ? 0 : 1;
    ASSERT_TRUE(!out || out->size() == piece->size);
  }
  EXPECT_GT(refused, 1000u);
}

TEST(StreamChunks, WhatIsWrongWithAPieceIsSaid) {
  const auto said = [](const OpaquePiece& piece, std::size_t cut = 0) {
    const Slice payload = encode(piece);
    const auto back = decode_opaque(payload.bytes().first(payload.size() - cut));
    return back ? "" : back.error().message();
  };
  constexpr auto tail = qemu_stream::Part::tail;
  constexpr auto zstd = hde::WireCodec::zstd;
  const auto headless = [](int size) {
    return "protocol error: an opaque piece of " + std::to_string(size) +
           " bytes does not begin with its part and offset";
  };
  EXPECT_EQ(said({tail, true, 0, {}}, 1), headless(9));
  EXPECT_EQ(said({qemu_stream::Part{3}, true, 0, {}}), headless(10));
  EXPECT_EQ(said({tail, true, 0, {}, hde::WireCodec{3}, 1}), headless(14));
  EXPECT_EQ(said({tail, true, 0, {}, zstd, 1 << 20}), "");
  EXPECT_EQ(said({tail, true, 0, {}, zstd, (1 << 20) + 1}),
            "protocol error: an opaque piece declares 1048577 bytes; the maximum is 1 MiB");
  const auto unpacked = unpack(OpaquePiece{tail, true, 0, as_bytes("abc"), zstd, 7});
  ASSERT_FALSE(unpacked);
  EXPECT_EQ(unpacked.error().message(), "protocol error: an opaque piece of 3 bytes does not decompress to 7");
}

}  // namespace
}  // namespace dwcp::migration::stream_chunks_test
