#include "engine/lookup/keys.hpp"

#include <algorithm>
#include <cstring>

namespace dwcp::lookup {
namespace {

constexpr std::uint64_t head_seed = 1, tail_seed = 2;

Key edge_key(ByteSpan edge, std::uint64_t seed) { return is_uniform(edge) ? 0 : hash64(edge, seed) >> (64 - key_bits); }

}  // namespace

bool is_uniform(ByteSpan bytes) { return std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0; }

std::vector<Key> keys_of_pages(ByteSpan pages, std::size_t count_max) {
  std::vector<Key> keys;
  for (std::size_t at = 0; at + block_size <= pages.size() && keys.size() < count_max; at += block_size) {
    const ByteSpan page = pages.subspan(at, block_size);
    if (page.front() != std::byte{0} || !is_uniform(page)) keys.push_back(key_of(hash128(page)));
  }
  return keys;
}

Edges edges_of(ByteSpan page, std::size_t shift) {
  const std::size_t head = shift * shift_step, tail_end = shift == 0 ? block_size : head;
  Edges edges;
  if (head + edge_size <= block_size) edges.head = edge_key(page.subspan(head, edge_size), head_seed);
  if (tail_end >= edge_size) edges.tail = edge_key(page.subspan(tail_end - edge_size, edge_size), tail_seed);
  return edges;
}

PieceHashes piece_hashes(ByteSpan page, std::uint64_t seed) {
  PieceHashes hashes{};
  for (std::size_t piece = 0; piece < piece_count; ++piece)
    hashes[piece] = static_cast<std::uint16_t>(hash64(page.subspan(piece * piece_size, piece_size), seed));
  return hashes;
}

void keep_pieces(MutableByteSpan page, PieceMask mask) {
  for (std::size_t piece = 0; piece < piece_count; ++piece)
    if ((mask >> piece & 1) == 0) std::ranges::fill(page.subspan(piece * piece_size, piece_size), std::byte{0});
}

}  // namespace dwcp::lookup
