// Short hashes that find candidates for a memory page. They prove nothing: a guest can choose contents that collide.
#pragma once

#include <array>

#include "engine/base/checksum.hpp"

namespace dwcp::lookup {

constexpr std::size_t block_size = 4096;
constexpr unsigned key_bits = 48;
using Key = std::uint64_t;

// A disk's number and a block's, in 48 bits.
using Location = std::uint64_t;
constexpr Location nowhere = ~Location{0};

inline Key key_of(const Hash128& block) { return block.high >> (64 - key_bits); }
// The keys of the nonzero pages among `pages`: at most `count_max`, from the start.
std::vector<Key> keys_of_pages(ByteSpan pages, std::size_t count_max);
bool is_uniform(ByteSpan bytes);

// A database's buffer pool need not be aligned. With a shift, a page holds the tail of one block in its first
// `shift * shift_step` bytes, and the head of a block in the rest. Without, both are of the same block.
constexpr std::size_t shift_step = 64, shift_count = block_size / shift_step, edge_size = 256;

// The keys of a block's first and last `edge_size` bytes. 0: they are uniform, or not within the page.
struct Edges {
  Key head = 0, tail = 0;
  friend bool operator==(const Edges&, const Edges&) = default;
};
Edges edges_of(ByteSpan page, std::size_t shift);

// Tells which pieces of a candidate differ from the page. Bit n of a mask stands for piece n.
constexpr std::size_t piece_size = 128, piece_count = block_size / piece_size;
using PieceHashes = std::array<std::uint16_t, piece_count>;
using PieceMask = std::uint32_t;
PieceHashes piece_hashes(ByteSpan page, std::uint64_t seed);
// Sets the other pieces to zero.
void keep_pieces(MutableByteSpan page, PieceMask mask);

}  // namespace dwcp::lookup
