#include "engine/migration/wire/stream_chunks.hpp"

namespace dwcp::migration {

namespace {

constexpr std::uint8_t codec_shift = 1;  // above ram_ended

}  // namespace

Slice encode(const OpaquePiece& piece) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(piece.part))
      .put(static_cast<std::uint8_t>(static_cast<unsigned>(piece.ram_ended) | static_cast<unsigned>(piece.codec)
                                                                                  << codec_shift))
      .put(piece.offset);
  if (piece.codec != hde::WireCodec::stored) out.put(piece.size);
  out.put_bytes(piece.bytes);
  return Slice::adopt(out.take());
}

Result<OpaquePiece> decode_opaque(ByteSpan payload) {
  FieldReader in(payload);
  const auto part = in.get<std::uint8_t>();
  const auto flags = in.get<std::uint8_t>();
  const auto offset = in.get<std::uint64_t>();
  const unsigned codec = flags >> codec_shift;
  const std::uint32_t size = codec > 0 ? in.get<std::uint32_t>() : 0;
  const OpaquePiece piece{static_cast<qemu_stream::Part>(part),
                          (flags & 1) != 0,
                          offset,
                          in.rest(),
                          static_cast<hde::WireCodec>(codec),
                          size};
  if (!in.ok() || codec > static_cast<unsigned>(hde::WireCodec::zstd) ||
      part > static_cast<std::uint8_t>(qemu_stream::Part::tail))
    return Failure(Errc::protocol_error, "an opaque piece of " + std::to_string(payload.size()) +
                                             " bytes does not begin with its part and offset");
  if (size > opaque_piece_max.value)
    return Failure(Errc::protocol_error, "an opaque piece declares " + std::to_string(size) +
                                             " bytes; the maximum is " + to_string(opaque_piece_max));
  return piece;
}

Result<ByteVector> unpack(const OpaquePiece& piece) {
  ByteVector out(piece.size);
  if (!hde::decompress(piece.codec, piece.bytes, out))
    return Failure(Errc::protocol_error, "an opaque piece of " + std::to_string(piece.bytes.size()) +
                                             " bytes does not decompress to " + std::to_string(piece.size));
  return out;
}

}  // namespace dwcp::migration
