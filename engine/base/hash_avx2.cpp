#include "engine/base/hash_avx2.hpp"

#if defined(__x86_64__)
#define XXH_INLINE_ALL
#define XXH_VECTOR XXH_AVX2
#include <xxhash.h>

namespace dwcp::hash_avx2 {

std::uint64_t hash64(const std::byte* bytes, std::size_t size, std::uint64_t seed) {
  return XXH3_64bits_withSeed(bytes, size, seed);
}

void hash128(const std::byte* bytes, std::size_t size, std::uint64_t& low, std::uint64_t& high) {
  const XXH128_hash_t hash = XXH3_128bits(bytes, size);
  low = hash.low64;
  high = hash.high64;
}

}  // namespace dwcp::hash_avx2
#endif
