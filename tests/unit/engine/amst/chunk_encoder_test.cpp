// How frames are cut into pieces. Their bytes: wire_test.cpp.
#include "engine/amst/chunk_encoder.hpp"

#include <gtest/gtest.h>

namespace dwcp::amst {
namespace {

Outgoing chunk_of(std::size_t size) { return {Sequence(1), {}, {Slice::adopt(ByteVector(size))}, Bytes(size)}; }

std::vector<std::size_t> sizes_in(std::span<const boost::asio::const_buffer> piece) {
  std::vector<std::size_t> sizes;
  for (const auto& buffer : piece) sizes.push_back(buffer.size());
  return sizes;
}

TEST(ChunkEncoder, APieceEndsWithItsPayloadAndAProbeIsAHeaderAlone) {
  ChunkEncoder encoder(7, true);
  encoder.add_probe();
  for (const std::size_t size : {100u, 30u, 100u}) encoder.add(chunk_of(size));
  EXPECT_EQ(encoder.wire_size(), Bytes(24 + 230 + 3 * 28));
  using Sizes = std::vector<std::size_t>;
  for (const Sizes& piece : {Sizes{24, 24, 100, 4}, Sizes{24, 30, 4, 24, 70}, Sizes{30, 4}}) {
    EXPECT_FALSE(encoder.done());
    EXPECT_EQ(sizes_in(encoder.next(Bytes(100))), piece);
  }
  EXPECT_TRUE(encoder.done());
}

TEST(ChunkEncoder, TheHeaderSaysHowTheChunkIsToBeDelivered) {
  Outgoing chunk = chunk_of(9);
  chunk.options = {Channel{3}, Priority::requested, true};
  ChunkEncoder encoder(7, true);
  encoder.add(chunk);
  wire::HeaderBytes bytes;
  std::memcpy(bytes.data(), encoder.next(Bytes(1))[0].data(), bytes.size());
  const ChunkOptions read = wire::parse_header(bytes, {true, 9, 7}).value().chunk;
  EXPECT_EQ(read.channel, Channel{3});
  EXPECT_EQ(read.priority, Priority::requested);
  EXPECT_TRUE(read.barrier);
}

}  // namespace
}  // namespace dwcp::amst
