// XXH3 compiled for AVX2: the same values, long input twice as fast. Callers must have asked the processor. Plain types
// only: the file behind it is compiled with other options, and an inline function of a shared header compiled there
// could be linked into code for any processor. Internal to checksum.cpp.
#pragma once

#include <cstddef>
#include <cstdint>

#if defined(__x86_64__)
namespace dwcp::hash_avx2 {

std::uint64_t hash64(const std::byte* bytes, std::size_t size, std::uint64_t seed);
void hash128(const std::byte* bytes, std::size_t size, std::uint64_t& low, std::uint64_t& high);

}  // namespace dwcp::hash_avx2
#endif
