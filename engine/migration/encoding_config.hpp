// How much a migration may spend on making memory smaller.
#pragma once

#include <chrono>

#include "engine/base/units.hpp"

namespace dwcp::migration {

// What a destination keeps for a source, at most.
constexpr Bytes delta_cache_max = GiB(64), match_window_max = GiB(4);

struct EncodingConfig {
  Bytes memory = MiB(192);        // guest memory under way at the source, compressed or not
  Bytes delta_cache = GiB(1);     // on each side; 0: no deltas
  Bytes match_window = MiB(256);  // of contents that later ones are copied from, on each side; 0: nothing is
  // What both ends hold of it when a migration is over, for the next one of the guest between the same nodes: together
  // at most so much, and for so long; 0: nothing.
  Bytes kept_windows = MiB(512);
  Duration keep_window = std::chrono::hours(1);
  // Guests may begin with what other guests left. Who sees how many bytes a migration takes, and chooses contents of
  // one guest, learns of those of another: only where all guests trust each other.
  bool share_windows = false;
  bool compress = true;  // false: zero, unchanged and raw only
  // Of pages that the guest writes in round after round, and that wait for its stop; never more than fits into the
  // downtime. 0: each travels as it comes.
  Bytes hot_pages = MiB(128);
  bool disk_lookups = true;          // the destination reads pages from the guest's disks, where that pays
  Bytes index_per_second = MiB(32);  // that a host reads to index its guests' disks; 0: it keeps no index

  friend bool operator==(const EncodingConfig&, const EncodingConfig&) = default;
};

// The least session.chunk_max of both sides that a migration works with: what travels in one chunk is cut to fit.
constexpr Bytes chunk_least = KiB(512);

// What an agent needs for its per-page tables while it encodes or decodes a guest: 8 GiB per TiB.
constexpr Bytes index_memory(Bytes guest) { return Bytes(guest.value / 128); }

}  // namespace dwcp::migration
