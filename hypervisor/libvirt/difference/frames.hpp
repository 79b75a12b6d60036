// The frames of a disk pipe that sends only differences: kind (1 byte), body length (4), body. Little-endian. Pure.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/cache/messages.hpp"
#include "engine/security/gmac.hpp"

namespace dwcp::libvirt::difference {

constexpr std::size_t block_size = std::size_t{64} << 10, piece_max = cache::piece_size;
// The cost of an unresolved offer and of all frames after it, at most. It bounds the memory of both ends.
constexpr std::size_t window_max = 32 * piece_max;
constexpr std::size_t window_cost(std::size_t size) { return std::max<std::size_t>(size, 4096); }

// Of an offer. Its last block may be short.
constexpr std::size_t block_count(std::size_t size) { return (size + block_size - 1) / block_size; }

// In both directions: bytes of the stream.
struct Literal {
  Slice bytes;
};
// Asks for a Choice, before the first contents.
struct Open {
  std::string disk;  // the NBD export
};
enum class Method : std::uint8_t { none, replica, cache };
// How further contents are to be sent. The receiver chooses again if its replica fails.
struct Choice {
  Method method = Method::none;
};
// Replaces `size` bytes of the stream, which are the disk's contents at `offset`.
struct Offer {
  std::uint64_t id = 0, offset = 0;
  std::uint32_t size = 0;
  security::GmacKey key = {};  // drawn after the guest wrote the contents, so it cannot aim at a collision
  std::vector<security::GmacTag> tags = {};
};
// Replaces the query's blocks in the stream.
struct Lookup {
  std::uint64_t id = 0;
  cache::Query query = {};
};
// To an offer, without a proof, or to a lookup.
struct Answer {
  std::uint64_t id = 0;
  cache::Reply reply = {};
};
// The missing blocks. A lookup gets this frame even if there are none: it confirms the proof.
struct Fill {
  std::uint64_t id = 0;
  cache::BlockMask blocks = {};
  Slice bytes = {};
};
using Frame = std::variant<Literal, Open, Choice, Offer, Lookup, Answer, Fill>;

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
