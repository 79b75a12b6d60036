#include "engine/cache/messages.hpp"

#include <algorithm>

#include "engine/base/error.hpp"

namespace dwcp::cache {
namespace {

constexpr BlockName name_bits = 0xffff'ffff'ffff;
constexpr std::size_t mask_word_bits = 64;

void require_well_formed(bool condition) {
  if (!condition) throw Error(Errc::protocol_error, "the peer sent a malformed list of disk blocks");
}

}  // namespace

BlockName name_of(const Digest& digest) {
  return digest == Digest() ? 0 : std::max<BlockName>(1, load_le<BlockName>(digest.data()) & name_bits);
}

BlockMask Query::nonzero() const {
  BlockMask mask;
  for (std::size_t index = 0; index < names.size(); ++index) mask[index] = names[index] != 0;
  return mask;
}

void put_mask(FieldWriter& out, const BlockMask& mask) {
  for (std::size_t bit = 0; bit < piece_blocks; bit += mask_word_bits)
    out.put<std::uint64_t>((mask >> bit & BlockMask(~std::uint64_t{0})).to_ullong());
}

BlockMask get_mask(FieldReader& in) {
  BlockMask mask;
  for (std::size_t bit = 0; bit < piece_blocks; bit += mask_word_bits)
    mask |= BlockMask(in.get<std::uint64_t>()) << bit;
  require_well_formed(in.ok());
  return mask;
}

void put_query(FieldWriter& out, const Query& query) {
  put_mask(out.put(static_cast<std::uint16_t>(query.names.size())), query.nonzero());
  for (const BlockName name : query.names)
    if (name != 0) out.put(static_cast<std::uint32_t>(name)).put(static_cast<std::uint16_t>(name >> 32));
}

Query get_query(FieldReader& in) {
  const auto count = in.get<std::uint16_t>();
  const BlockMask nonzero = get_mask(in);
  require_well_formed(count > 0 && count <= piece_blocks);
  Query query{std::vector<BlockName>(count)};
  for (std::size_t index = 0; index < count; ++index) {
    if (!nonzero[index]) continue;
    query.names[index] = in.get<std::uint32_t>();
    query.names[index] |= BlockName{in.get<std::uint16_t>()} << 32;
  }
  require_well_formed(in.ok() && query.nonzero() == nonzero);
  return query;
}

void put_reply(FieldWriter& out, const Reply& reply) {
  put_mask(out, reply.found);
  out.put(reply.proof);
}

Reply get_reply(FieldReader& in) {
  const Reply reply{get_mask(in), in.get<Digest>()};
  require_well_formed(in.ok());
  return reply;
}

ByteVector gather_blocks(ByteSpan piece, const BlockMask& mask, std::size_t size) {
  ByteVector blocks;
  blocks.reserve(std::min(piece.size(), mask.count() * size));
  for (std::size_t at = 0; at < piece.size(); at += size)
    if (mask.test(at / size))
      blocks.insert(blocks.end(), piece.data() + at, piece.data() + std::min(at + size, piece.size()));
  return blocks;
}

void scatter_blocks(MutableByteSpan piece, const BlockMask& mask, ByteSpan blocks, std::size_t size) {
  FieldReader in(blocks);
  for (std::size_t at = 0; at < piece.size(); at += size) {
    if (!mask.test(at / size)) continue;
    const ByteSpan block = in.get_bytes(std::min(size, piece.size() - at));
    require_well_formed(in.ok());
    std::memcpy(&piece[at], block.data(), block.size());
  }
  require_well_formed(in.at_end());
}

}  // namespace dwcp::cache
