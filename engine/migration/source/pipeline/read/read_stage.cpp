#include "engine/migration/source/pipeline/read/read_stage.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {

Task<void> ReadStage::run(OutgoingGuest& guest) {
  for (bool is_first = true;; is_first = false) {
    if (drain_) co_await rest_if_drained();
    if (collector_.turns() != rounds_paced_) co_await pace_round(guest);
    // This wait says nothing of the path: where busy CPUs make acknowledgements late, less and less would be read.
    while (!may_read()) co_await context_.changed.wait();
    if (extents_) {
      const bool has_read = co_await read_extent(guest);
      if (has_read) continue;
    }
    const bool has_more = co_await read_bytes(guest, is_first);
    if (intake_.has_gathered()) continue;  // flush_stale_batches() takes what waits too long
    co_await next_.opaque.flush(collector_);
    if (!has_more) break;
    co_await wait_for_planner(guest);
  }
  intake_.finish();
  if (!collector_.unreadable().empty())
    context_.platform.record("migration.unreadable_section", {{"section", collector_.unreadable()}});
  has_ended_ = true;
  next_.plan.end_input();
  context_.changed.notify_all();
}

// False at the stream's end.
Task<bool> ReadStage::read_bytes(OutgoingGuest& guest, bool is_first) {
  LookupQueue& lookups = next_.lookups;
  if (intake_.needs_buffer()) {
    pass_on_batches();
    intake_.begin(co_await pool_.acquire());
  }
  const Bytes wanted = rounds() > 0 && guest.status().guest_stopped ? ahead_.batch_during_pause() : ahead_.batch();
  const Bytes batch = wanted < bulk_batch && !lookups.is_looking_up() ? wanted : Bytes(0);
  const std::size_t count = co_await guest.read_some(intake_.room(batch, context_.batch_max()));
  if (is_first) {
    head_start_.stop();
    next_.send.begin_measuring();  // the hypervisor may have taken its time, or copied disks
  }
  intake_.took(count);
  const bool round_ends =
      collector_.turns() != rounds_seen_ || (rounds_seen_ == 0 && collector_.main_memory_unread() == Bytes(0));
  if (count == 0 || extents_ || intake_.has_batch() || head_start_.needs_prefix() ||
      (round_ends && lookups.is_looking_up()))
    pass_on_batches();
  if (std::exchange(rounds_seen_, collector_.turns()) != collector_.turns()) {
    ahead_.round_ended(now());
    lookups.set_unread(Bytes(0), false);
  }
  if (count == 0 || collector_.ram_ended()) lookups.finish();
  context_.changed.notify_all();
  co_return count > 0;
}

// False: stream bytes come next.
Task<bool> ReadStage::read_extent(OutgoingGuest& guest) {
  ExtentIntake& extents = extents_.value();
  const bool merges = next_.send.is_in_bulk() && rounds() == 0 && ahead_.batch() >= bulk_batch &&
                      may_merge_batches(context_.chunk_room(), next_.send.link(), context_.platform.compute().cores());
  const Bytes limit = merges ? context_.chunk_room() : std::min(ahead_.batch(), context_.batch_max());
  const auto extent = co_await extents.source().next_extent(limit);
  if (!extent) co_return false;
  const unsigned before = rounds();
  extents.add(*extent);
  pass_on_batches();
  if (rounds() != before) ahead_.round_ended(now());
  co_await wait_for_planner(guest);
  co_return true;
}

void ReadStage::pass_on_batches() {
  std::vector<Batch> batches = intake_.take_batches();
  if (needs_pass_through()) throw Error(Errc::unsupported_stream, encoding_obstacle());
  if (extents_) batches = extents_->take_batches(collector_.ram_ended());
  for (Batch& batch : batches) {
    head_start_.drop_sent_pages(batch);
    if (!extents_ && batch.pages.empty()) continue;
    memory_read_ += batch.memory();
    zero_read_ += batch.memory() - batch.content();
    const bool passes = next_.lookups.empty();
    next_.lookups.add(std::move(batch));
    if (passes && next_.lookups.has_ready()) next_.plan.pull(context_.batch_max());
  }
  if (rounds() == 0) next_.lookups.set_unread(collector_.main_memory_unread(), true);
  context_.changed.notify_all();
}

std::string ReadStage::encoding_obstacle() const {
  const std::string& section = collector_.unreadable();
  if (section.empty()) return {};
  return "QEMU's stream has the section '" + section + "', which " +
         (qemu_stream::SideSection::named(section) ? "the destination's older agent" : "dwcp") + " cannot read";
}

// The pages of a head start have no place in an opaque stream.
bool ReadStage::needs_pass_through() const {
  return intake_.has_rejected() || (!collector_.unreadable().empty() && head_start_.sent() > Bytes(0));
}

Task<void> ReadStage::flush() {
  pass_on_batches();
  co_await next_.opaque.flush(collector_);
}

Task<void> ReadStage::flush_stale_batches() {
  while (!has_ended_) {
    if (!intake_.has_gathered()) {
      co_await context_.changed.wait();
      continue;
    }
    co_await platform::sleep_for(context_.platform, stale_after);
    // Pages that queue behind others may as well wait for their batch to fill up.
    if (!has_ended_ && intake_.has_gathered() && next_.plan.is_drained()) co_await flush();
  }
}

bool ReadStage::may_read() {
  constexpr Bytes read_before_offer = KiB(256);
  if (head_start_.needs_prefix()) return true;
  SendStage& send = next_.send;
  const bool may_grow = rounds() == 0 || send.link() == BitRate(0);
  const BitRate growing = may_grow ? send.path().growing(now()) : BitRate(0);
  ahead_.allow_growth(bytes_in(growth_time + growth_round_trips * rtt_, growing));
  const bool has_room = next_.lookups.is_looking_up() || ahead_.has_room(send.made() - send.acknowledged());
  // The offer comes before the first acknowledgement, or late.
  const bool awaits_offer = next_.lookups.awaits_offer() && send.acknowledged() == Bytes(0) &&
                            memory_read() - zero_read_ >= read_before_offer;
  return !is_held_back_ && has_room && next_.lookups.has_room() && !awaits_offer;
}

Task<void> ReadStage::wait_for_planner(OutgoingGuest& guest) {
  if (fits_ > Bytes(0) && under_way() > fits_beside_ && !guest.status().guest_stopped)
    co_await guest.allow_switchover(dirty_that_fits());
  while (!next_.plan.has_room() || (extents_ && !extents_->has_room())) co_await context_.changed.wait();
}

Task<void> ReadStage::rest_if_drained() {
  if (!drain_.value().is_complete(rounds() + collector_.empty_sections(), now())) co_return;
  co_await flush();
  for (is_resting_ = drain_ && !collector_.ram_ended(); is_resting_;) co_await context_.changed.wait();
}

// A held QEMU begins a round as soon as the last one is in its socket, so only not reading slows it down.
Task<void> ReadStage::pace_round(OutgoingGuest& guest) {
  const auto is_early = [&] {
    return now() < round_began_ + round_interval_ && !collector_.ram_ended() && !guest.status().guest_stopped;
  };
  if (rounds_paced_ > 0 && is_early()) {
    co_await flush();
    while (is_early()) {
      if (under_way() <= bytes_in(rtt_, next_.send.link())) next_.send.path().was_paced();
      co_await platform::sleep_for(context_.platform, look_for_pause_every);
    }
  }
  rounds_paced_ = collector_.turns();
  round_began_ = now();
}

void ReadStage::acknowledge(hde::BatchId batch) {
  if (extents_) extents_->acknowledge(batch);
}

void ReadStage::hold_back(bool held) {
  if (std::exchange(is_held_back_, held) && !held) context_.changed.notify_all();
}

void ReadStage::read_on(bool then_rest) {
  if (drain_) next_.send.path().skip(now());
  is_resting_ = false;
  drain_.reset();
  if (then_rest) drain_.emplace(now());
  context_.changed.notify_all();
}

bool ReadStage::may_fill_path() const {
  return !drain_ || (!is_resting_ && now() - drain_->began() >= drain_measured_after);
}

void ReadStage::let_hot_pages_wait(Bytes room) {
  collector_.set_room_for_hot(room);
  if (extents_) extents_->hot().set_room(room);
  // Pages that have lost their place go with the batch that is being gathered, if there is one.
  if (!intake_.has_gathered()) pass_on_batches();
}

Bytes ReadStage::dirty_within(Bytes limit) {
  fits_ = limit;
  fits_beside_ = under_way();
  return dirty_that_fits();
}

Bytes ReadStage::dirty_that_fits() {
  if (!next_.lookups.empty()) return Bytes(0);
  const Bytes taken = ahead_.content_of(under_way() - std::min(under_way(), fits_beside_));
  return hot().dirty_within(fits_ - std::min(fits_, taken));
}

}  // namespace dwcp::migration
