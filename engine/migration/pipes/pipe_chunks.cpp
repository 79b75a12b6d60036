#include "engine/migration/pipes/pipe_chunks.hpp"

namespace dwcp::migration {
namespace {

constexpr std::uint8_t flag_end = 1, flag_urgent = 2, flag_compress = 4, flags_known = 7, flag_filler = 128;

Failure bad(const std::string& what) { return {Errc::protocol_error, "a pipe segment " + what}; }

FieldWriter head_of(const PipePiece& piece) {
  const auto flags =
      static_cast<std::uint8_t>((piece.end ? flag_end : 0) | (piece.traits.urgent ? flag_urgent : 0) |
                                (piece.traits.compress ? flag_compress : 0) | (piece.filler ? flag_filler : 0));
  FieldWriter out;
  out.put(piece.pipe).put(flags).put(piece.traits.purpose).put(static_cast<std::uint8_t>(piece.codec));
  out.put(piece.offset).put(piece.size);
  return out;
}

}  // namespace

Slice encode_head(const PipePiece& piece) { return Slice::adopt(head_of(piece).take()); }

Slice encode(const PipePiece& piece) {
  FieldWriter out = head_of(piece);
  out.put_bytes(piece.bytes);
  return Slice::adopt(out.take());
}

Result<PipePiece> decode_pipe_piece(ByteSpan payload, Bytes size_max, bool allow_filler) {
  FieldReader in(payload);
  PipePiece piece;
  piece.pipe = in.get<std::uint32_t>();
  const auto flags = in.get<std::uint8_t>();
  piece.traits.purpose = in.get<std::uint8_t>();
  const auto codec = in.get<std::uint8_t>();
  piece.offset = in.get<std::uint64_t>();
  piece.size = in.get<std::uint32_t>();
  piece.bytes = in.rest();
  if (!in.ok()) return bad("of " + std::to_string(payload.size()) + " bytes is shorter than its header");
  piece.filler = allow_filler && (flags & flag_filler) != 0;
  if ((flags & ~(flags_known | (allow_filler ? flag_filler : 0))) != 0)
    return bad("has unknown flags " + std::to_string(flags));
  if (codec > static_cast<std::uint8_t>(hde::WireCodec::zstd)) return bad("has unknown codec " + std::to_string(codec));
  piece.end = (flags & flag_end) != 0;
  piece.traits.urgent = (flags & flag_urgent) != 0;
  piece.traits.compress = (flags & flag_compress) != 0;
  piece.codec = static_cast<hde::WireCodec>(codec);
  if (piece.pipe == 0) return bad("names pipe 0; pipes are numbered from 1");
  if (piece.size > size_max.value)
    return bad("holds " + std::to_string(piece.size) + " bytes; the maximum is " + to_string(size_max));
  if (piece.size == 0 && !(piece.end && piece.bytes.empty())) return bad("is empty and not the last one");
  if (piece.codec == hde::WireCodec::stored && piece.size != piece.bytes.size())
    return bad("declares " + std::to_string(piece.size) + " bytes but holds " + std::to_string(piece.bytes.size()));
  if (piece.offset > ~std::uint64_t{0} - piece.size) return bad("has an offset out of range");
  return piece;
}

Result<ByteVector> unpack(const PipePiece& piece) {
  ByteVector out(piece.size);
  if (piece.size > 0 && !hde::decompress(piece.codec, piece.bytes, out)) return bad("does not decompress");
  return out;
}

}  // namespace dwcp::migration
