// What travels in the session's chunks: encoded page batches (docs/hde-format.md) and opaque pieces of QEMU's stream.
#pragma once

#include "engine/amst/session.hpp"
#include "engine/hde/codec.hpp"
#include "engine/qemu_stream/reader.hpp"

namespace dwcp::migration {

constexpr amst::Channel pages_channel{1};
constexpr amst::Channel opaque_channel{2};
constexpr amst::Channel lookup_channel{4};  // in both directions, with amst::feature_disk_lookups

// One piece of a part of the stream. Pieces of one part are put together by their offsets.
struct OpaquePiece {
  qemu_stream::Part part = qemu_stream::Part::prefix;
  bool ram_ended = false;    // of the tail: false when RAM's pages are within it, unread (Visitor::on_unreadable)
  std::uint64_t offset = 0;  // within its part, uncompressed
  ByteSpan bytes;            // as they travel
  hde::WireCodec codec = hde::WireCodec::stored;
  std::uint32_t size = 0;  // uncompressed, where they are compressed
};
constexpr Bytes opaque_piece_max = MiB(1);
constexpr Bytes opaque_head{14};  // what an encoded piece takes beside its bytes, at most

// part (1 byte), codec and ram_ended (1 byte), offset (8 bytes); of a compressed one its size (4 bytes); then the
// bytes.
Slice encode(const OpaquePiece&);
// The piece's bytes lie within `payload`. Errors: protocol_error.
Result<OpaquePiece> decode_opaque(ByteSpan payload);
// What came out of a compressed piece. Errors: protocol_error.
Result<ByteVector> unpack(const OpaquePiece&);

}  // namespace dwcp::migration
