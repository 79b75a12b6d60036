// The frames of a disk pipe that sends only differences: kind (1 byte), body length (4), body. Little-endian. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt::difference {

constexpr std::size_t block_size = std::size_t{64} << 10, piece_max = 16 * block_size;
// The cost of an unresolved offer and of all frames after it, at most. It bounds the memory of both ends.
constexpr std::size_t window_max = 32 * piece_max;
constexpr std::size_t window_cost(std::size_t size) { return std::max<std::size_t>(size, 4096); }

using Digest = std::array<std::byte, 32>;  // SHA-256
using BlockSet = std::uint16_t;            // bit 0 is the first block of an offer

constexpr std::size_t block_count(std::size_t size) { return (size + block_size - 1) / block_size; }
constexpr bool has_block(BlockSet set, std::size_t index) { return (unsigned{set} >> index & 1U) != 0; }
// The last block may be short.
inline ByteSpan block_of(ByteSpan piece, std::size_t index) {
  return piece.subspan(index * block_size, std::min(block_size, piece.size() - index * block_size));
}

// In both directions: bytes of the stream.
struct Literal {
  Slice bytes;
};
// Replaces `size` bytes of the stream, which are the disk's contents at `offset`.
struct Offer {
  std::uint64_t id = 0;
  std::string disk = {};  // the NBD export
  std::uint64_t offset = 0;
  std::uint32_t size = 0;
  std::vector<Digest> digests = {};
};
struct Answer {
  std::uint64_t id = 0;
  BlockSet missing = 0;
  bool declines = false;  // further offers are useless
};
// The missing blocks of an offer, if there are any.
struct Fill {
  std::uint64_t id = 0;
  Slice bytes = {};
};
using Frame = std::variant<Literal, Offer, Answer, Fill>;

void append_frame(FieldWriter& out, const Frame& frame);

class FrameReader {
 public:
  void feed(ByteSpan bytes);
  // None: more bytes are needed. Throws Error(protocol_error).
  std::optional<Frame> next();
  bool empty() const { return read_ == buffer_.size(); }

 private:
  ByteVector buffer_;
  std::size_t read_ = 0;
};

[[noreturn]] void protocol_violation(const std::string& what);

}  // namespace dwcp::libvirt::difference
