#include "engine/migration/source/pipeline/send/opaque_cutter.hpp"

#include "engine/hde/codec.hpp"

namespace dwcp::migration {
namespace {

// Small enough for several streams to carry the devices' state at once: on a narrow line each keeps to its share of it.
constexpr std::uint64_t opaque_pieces = 32;
constexpr Bytes opaque_piece_least = KiB(32);
constexpr Bytes worth_packing{512};

}  // namespace

std::vector<OpaquePiece> OpaqueCutter::cut(const std::vector<PageCollector::Opaque>& collected, bool ram_ended) {
  std::vector<OpaquePiece> pieces;
  for (const auto& opaque : collected) {
    std::uint64_t& offset = sizes_[static_cast<std::size_t>(opaque.part)];
    const Bytes wanted =
        std::clamp(Bytes(opaque.bytes.size() / opaque_pieces + 1), opaque_piece_least, opaque_piece_max);
    const Bytes piece_max = std::min(wanted, chunk_max_ - opaque_head);
    for (ByteSpan rest(opaque.bytes); !rest.empty();) {
      const ByteSpan bytes = rest.first(std::min<std::size_t>(rest.size(), piece_max.value));
      pieces.push_back({opaque.part, ram_ended, offset, bytes});
      offset += bytes.size();
      rest = rest.subspan(bytes.size());
    }
  }
  return pieces;
}

Task<Slice> packed_chunk(platform::Platform& platform, OpaquePiece piece, hde::Codec codec) {
  if (codec == hde::Codec::none || piece.bytes.size() < worth_packing.value) co_return encode(piece);
  const auto out = std::make_shared<ByteVector>(piece.bytes.size() - piece.bytes.size() / 8);
  const auto length = std::make_shared<std::optional<std::size_t>>();
  std::function<platform::WorkList()> work = [in = Slice::copy_of(piece.bytes), out, length, codec] {
    *length = hde::compress(codec, in.bytes(), *out);
    return platform::WorkList{hde::compress_work(codec, in.size())};
  };
  co_await platform.compute().run("encode", std::move(work));
  if (*length) {
    piece.size = static_cast<std::uint32_t>(piece.bytes.size());
    piece.codec = hde::wire_codec(codec);
    piece.bytes = ByteSpan(*out).first(**length);
  }
  co_return encode(piece);
}

}  // namespace dwcp::migration
