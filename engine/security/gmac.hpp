// AES-GMAC (NIST SP 800-38D) as a universal hash. It is many times faster than SHA-256.
#pragma once

#include <array>

#include "engine/base/bytes.hpp"

namespace dwcp::security {

using GmacKey = std::array<std::byte, 16>;
using GmacTag = std::array<std::byte, 16>;

// One tag for each `block_size` bytes; the last block may be short. Two different blocks of 64 KiB at one position have
// the same tag with a probability of about 2^-116, provided that both were chosen without knowledge of the key.
std::vector<GmacTag> gmac_tags(const GmacKey& key, ByteSpan bytes, std::size_t block_size);
// The same with one tag for each `group_size` blocks, which have equal sizes; the last group may be short.
std::vector<GmacTag> gmac_tags(const GmacKey& key, std::span<const ByteSpan> blocks, std::size_t group_size);

}  // namespace dwcp::security
