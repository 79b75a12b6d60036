// Reads the guest's stream into batches, as far ahead as the path and the lookups allow.
#include "engine/migration/sender_state.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {

// Opaque pieces stay in the collector until send_opaque().
void StreamSender::State::line_up() {
  std::vector<Batch> batches = intake.take_batches();
  if (extents) batches = extents->take_batches(collector.ram_ended());
  for (auto& batch : batches) {
    counters.guest_read += batch.memory();
    counters.zero_read += batch.memory() - batch.content();
    const bool passes = lookups.empty();
    lookups.add(std::move(batch));
    if (passes && lookups.has_ready()) admit(lookups.take(batch_max()));
  }
  if (rounds_read() == 0) lookups.set_unread(collector.main_memory_unread(), true);
  changed.notify_all();
}

void StreamSender::State::admit(Batch batch) {
  ahead.read(batch.content());
  waiting.push_back(std::move(batch));
}

Task<void> StreamSender::State::wait_to_read() {
  constexpr Bytes read_before_offer = KiB(256);
  for (;;) {
    const bool may_grow = rounds_read() == 0 || counters.link == BitRate(0);
    const BitRate growing = may_grow ? path_estimate.growing(platform.now()) : BitRate(0);
    ahead.allow_growth(bytes_in(growth_time + growth_round_trips * rtt, growing));
    const bool has_room = lookups.is_looking_up() || ahead.has_room(counters.wire_made - counters.wire_acked);
    // The offer comes before the first acknowledgement, or late.
    const bool awaits_offer = lookups.awaits_offer() && counters.wire_acked == Bytes(0) &&
                              counters.guest_read - counters.zero_read >= read_before_offer;
    if (!held_back && has_room && lookups.has_room() && !awaits_offer) co_return;
    // This says nothing of the path: where busy processors make acknowledgements late, less and less would be read.
    co_await changed.wait();
  }
}

Task<void> StreamSender::State::rest_if_drained() {
  if (!drain->is_complete(rounds_read() + collector.empty_sections(), platform.now())) co_return;
  line_up();
  co_await send_opaque();
  for (resting = drain && !collector.ram_ended(); resting;) co_await changed.wait();
}

// A held QEMU begins a round as soon as the last one is in its socket, so only not reading slows it down.
Task<void> StreamSender::State::pace_round(OutgoingGuest& guest) {
  const auto is_early = [&] {
    return platform.now() < round_began + round_interval && !collector.ram_ended() && !guest.status().guest_stopped;
  };
  if (rounds_paced > 0 && is_early()) {
    line_up();
    co_await send_opaque();
    while (is_early()) {
      if (under_way() <= bytes_in(rtt, counters.link)) path_estimate.was_paced();
      co_await platform::sleep_for(platform, look_for_pause_every);
    }
  }
  rounds_paced = collector.turns();
  round_began = platform.now();
}

Bytes StreamSender::State::dirty_that_fits() const {
  if (!lookups.empty()) return Bytes(0);
  const Bytes taken = ahead.content_of(under_way() - std::min(under_way(), fits_beside));
  return hot().dirty_within(fits - std::min(fits, taken));
}

Task<void> StreamSender::State::read_stream(OutgoingGuest& guest) {
  unsigned turns_seen = 0;
  for (bool first = true;; first = false) {
    if (drain) co_await rest_if_drained();
    if (collector.turns() != rounds_paced) co_await pace_round(guest);
    co_await wait_to_read();
    if (extents) {
      const bool read = co_await read_extent(guest);
      if (read) continue;
    }
    if (intake.needs_buffer()) {
      line_up();
      intake.begin(co_await pool.acquire());
    }
    const Bytes batch = ahead.batch() < bulk_batch && !lookups.is_looking_up() ? ahead.batch() : Bytes(0);
    const std::size_t count = co_await guest.read_some(intake.room(batch, batch_max()));
    if (first) path_estimate = PathEstimate(platform.now());  // the hypervisor may have taken its time, or disks
    intake.took(count);
    const bool round_ends =
        collector.turns() != turns_seen || (turns_seen == 0 && collector.main_memory_unread() == Bytes(0));
    if (count == 0 || extents || intake.has_batch() || (round_ends && lookups.is_looking_up())) line_up();
    if (std::exchange(turns_seen, collector.turns()) != collector.turns()) {
      ahead.round_ended(platform.now());
      lookups.set_unread(Bytes(0), false);
    }
    if (count == 0 || collector.ram_ended()) lookups.finish();
    changed.notify_all();
    if (intake.has_gathered()) continue;  // flush_stale() takes what waits too long
    co_await send_opaque();
    if (count == 0) break;
    co_await pace_reading(guest);
  }
  intake.finish();
  if (!collector.unreadable().empty())
    platform.record("migration.unreadable_section", {{"section", collector.unreadable()}});
  input_ended = true;
  changed.notify_all();
}

Task<void> StreamSender::State::pace_reading(OutgoingGuest& guest) {
  if (fits > Bytes(0) && under_way() > fits_beside && !guest.status().guest_stopped)
    co_await guest.allow_switchover(dirty_that_fits());
  while (waiting.size() >= batches_waiting_max || (extents && !extents->has_room())) co_await changed.wait();
}

// False: stream bytes come next.
Task<bool> StreamSender::State::read_extent(OutgoingGuest& guest) {
  const bool merges = in_bulk && rounds_read() == 0 && ahead.batch() >= bulk_batch &&
                      may_merge_batches(chunk_room(), counters.link, platform.compute().cores());
  const Bytes limit = merges ? chunk_room() : std::min(ahead.batch(), batch_max());
  const auto extent = co_await extents->source().next_extent(limit);
  if (!extent) co_return false;
  const unsigned before = rounds_read();
  extents->add(*extent);
  line_up();
  if (rounds_read() != before) ahead.round_ended(platform.now());
  co_await pace_reading(guest);
  co_return true;
}

Task<void> StreamSender::State::flush_stale() {
  while (!input_ended) {
    while (!intake.has_gathered()) {
      if (input_ended) co_return;
      co_await changed.wait();
    }
    co_await platform::sleep_for(platform, stale_after);
    // While others are before them, nothing is gained: they may wait for their batch to fill up.
    if (input_ended || !intake.has_gathered() || !idle()) continue;
    line_up();
    co_await send_opaque();
  }
}

}  // namespace dwcp::migration
