#include "engine/hde/sample.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>

#include "engine/hde/kernels.hpp"

namespace dwcp::hde {
namespace {

// Stage one: 64 bytes of noise show 56.7 different values on average, standard deviation 2.4; text, code and pointers
// show far fewer. Below 48 (3.6 deviations) the page is taken for compressible.
constexpr int distinct_min = 48;

int distinct_of_first_sample(const std::byte* page) {
  std::uint64_t seen[4] = {};
  for (std::size_t piece = 0; piece < 8; ++piece) {
    std::uint64_t word;
    std::memcpy(&word, page + piece * 512 + 248, sizeof word);
    for (int i = 0; i < 8; ++i, word >>= 8) seen[(word >> 6) & 3] |= std::uint64_t{1} << (word & 63);
  }
  return std::popcount(seen[0]) + std::popcount(seen[1]) + std::popcount(seen[2]) + std::popcount(seen[3]);
}

// Stage two: among n bytes of noise the expected number of ordered pairs of equal ones is n(n-1)/256 = 63.5 for n =
// 128, standard deviation 11.3. An entropy of 7.4 bits or less, where something could be gained, gives 97 and more.
constexpr std::size_t second_sample = 128;
constexpr std::size_t pieces = 16;
constexpr std::uint32_t equal_pairs_max = 63 + 3 * 11;

// Odd, so that it does not keep step with what is laid out in powers of two.
constexpr std::size_t stride = 13;

std::uint32_t equal_pairs_of_second_sample(const std::byte* page) {
  std::array<std::uint8_t, 256> count{};
  std::uint32_t pairs = 0;
  for (std::size_t piece = 0; piece < pieces; ++piece) {
    const std::byte* from = page + piece * (page_bytes / pieces) + 96;
    for (std::size_t i = 0; i < second_sample / pieces; ++i) pairs += count[std::to_integer<std::size_t>(from[i])]++;
  }
  return 2 * pairs;
}

}  // namespace

bool looks_incompressible(const std::byte* page) {
  return distinct_of_first_sample(page) >= distinct_min && equal_pairs_of_second_sample(page) <= equal_pairs_max;
}

std::vector<bool> worth_compressing(std::span<const std::byte* const> pages) {
  std::vector<bool> worth(pages.size());
  bool any = !pages.empty() && !looks_incompressible(pages.back());
  for (std::size_t at = 0; !any && at < pages.size(); at += stride) any = !looks_incompressible(pages[at]);
  for (std::size_t at = 0; any && at < pages.size(); ++at) worth[at] = !looks_incompressible(pages[at]);
  return worth;
}

}  // namespace dwcp::hde
