// Bits of PeerInfo::features that are said for those who use sessions; each is in force where both sides name it.
#pragma once

#include <cstdint>

namespace dwcp::amst {

// Opaque pieces of migrations may be compressed (docs/migration-protocol.md).
constexpr std::uint64_t feature_packed_pieces = 4;
// Pipe segments may be as large as PipePiece::large_size_max.
constexpr std::uint64_t feature_large_pieces = 16;
// Migrations may look pages up on the destination's disks (docs/disk-lookup-format.md).
constexpr std::uint64_t feature_disk_lookups = 32;
// A migration may stay staged (docs/staging.md).
constexpr std::uint64_t feature_staging = 64;
// The source of a staged migration asks the destination before it switches over.
constexpr std::uint64_t feature_switchover_check = 128;
// A source with an index of its own may send locations instead of keys.
constexpr std::uint64_t feature_located_lookups = 256;
// Memory is encoded although QEMU's stream has side sections (engine/qemu_stream/side_section.hpp).
constexpr std::uint64_t feature_side_sections = 512;
// A migration's destination may add warnings to the source's report.
constexpr std::uint64_t feature_warnings = 1024;

}  // namespace dwcp::amst
