// Bitmaps of frames, low bits first.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace dwcp::model {

// Clears [first, end), and returns how many were set.
inline std::uint64_t clear_bits(std::vector<std::uint64_t>& bits, std::uint64_t first, std::uint64_t end) {
  std::uint64_t cleared = 0;
  while (first < end) {
    const std::uint64_t count = std::min(end - first, 64 - first % 64);
    const std::uint64_t mask = ~std::uint64_t{0} >> (64 - count) << (first % 64);
    cleared += static_cast<std::uint64_t>(std::popcount(bits[first / 64] & mask));
    bits[first / 64] &= ~mask;
    first += count;
  }
  return cleared;
}

}  // namespace dwcp::model
