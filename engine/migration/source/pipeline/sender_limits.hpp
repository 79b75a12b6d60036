// Queue sizes and intervals of StreamSender. Internal to this directory.
#pragma once

#include "engine/base/units.hpp"
#include "engine/hde/codec.hpp"

namespace dwcp::migration {

constexpr std::size_t batches_waiting_max = 3;                  // between reading and planning
constexpr unsigned encodings_per_core = 2;                      // at once
constexpr Duration stale_after = std::chrono::milliseconds(5);  // pages do not wait longer for a full batch
constexpr Duration look_at_line_every = std::chrono::milliseconds(5);
constexpr Duration look_at_bulk_line_every = std::chrono::milliseconds(25);  // a twentieth of it
constexpr Duration look_for_pause_every = std::chrono::milliseconds(2);      // between paced rounds
constexpr Duration drain_measured_after = std::chrono::seconds(1);
constexpr Bytes bulk_batch = MiB(1);
// What waits in line was encoded for the path as it was, is downtime when the guest stops of itself, and what the guest
// dirties meanwhile goes in full: no version of it is known to have arrived. Enough for no stream to run dry.
constexpr Bytes bulk_line_least = MiB(3);  // also of a path that is not known yet
constexpr Duration bulk_line = std::chrono::milliseconds(500);
constexpr int bulk_line_round_trips = 2;  // on top: what a stream is late with while it repairs a loss, others take
constexpr Bytes short_line_least = KiB(256);
// Streams that have just begun send twice as much with each round trip, and are seen to do so late.
constexpr int growth_round_trips = 4;
constexpr Duration growth_time = std::chrono::milliseconds(150);
// A codec that takes a quarter of a second for a batch holds up all behind it, so it is for paths that have been as
// slow for a while, not for those that are only beginning.
constexpr hde::Codec quick_enough = hde::Codec::zstd9;
constexpr hde::Codec beside_lookups = hde::Codec::zstd3;

// Fleet simulations save events by sending several batches as one of `size`. On a slow link that would delay
// feedback, and with few CPUs it would change the choice of codec.
inline bool may_merge_batches(Bytes size, BitRate link, unsigned cores) {
  constexpr Duration send_time_max = std::chrono::milliseconds(20);
  constexpr BitRate rate_per_core_max{400'000'000};
  return bytes_in(send_time_max, link) >= size && link.value / cores <= rate_per_core_max.value;
}

}  // namespace dwcp::migration
