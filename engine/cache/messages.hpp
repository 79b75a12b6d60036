// One lookup, for a piece of up to 256 blocks. Pure. The protocols that embed these messages have the version.
//
// Names are short to save traffic, and only select candidates. The reply proves the candidates' full digests.
#pragma once

#include <array>
#include <bitset>

#include "engine/base/bytes.hpp"

namespace dwcp::cache {

constexpr std::size_t block_size = 4096, piece_blocks = 256, piece_size = piece_blocks * block_size;

using Digest = std::array<std::byte, 32>;  // SHA-256; all zeros for a block of zeros
using BlockName = std::uint64_t;           // the first 48 bits of the digest; 0 only for a block of zeros
using BlockMask = std::bitset<piece_blocks>;

BlockName name_of(const Digest& digest);

struct Query {
  std::vector<BlockName> names = {};
  BlockMask nonzero() const;
};

struct Reply {
  BlockMask found = {};
  Digest proof = {};  // SHA-256 of the digests of those blocks
};

void put_mask(FieldWriter& out, const BlockMask& mask);
void put_query(FieldWriter& out, const Query& query);
void put_reply(FieldWriter& out, const Reply& reply);
// These throw Error(protocol_error).
BlockMask get_mask(FieldReader& in);
Query get_query(FieldReader& in);
Reply get_reply(FieldReader& in);

// The selected blocks of a piece, one after the other. A piece's last block may be shorter than `size`.
ByteVector gather_blocks(ByteSpan piece, const BlockMask& mask, std::size_t size = block_size);
// The reverse. Throws Error(protocol_error) if `blocks` has the wrong length.
void scatter_blocks(MutableByteSpan piece, const BlockMask& mask, ByteSpan blocks, std::size_t size = block_size);

}  // namespace dwcp::cache
