#include "engine/migration/source/pipeline/send/send_stage.hpp"

#include "engine/migration/wire/stream_chunks.hpp"

namespace dwcp::migration {

Task<void> SendStage::send(hde::Encoded& batch, amst::Priority priority) {
  amst::Session& session = *context_.session;
  made_ += batch.size;
  co_await order_.wait_for_turn(batch.id);
  co_await take_room(batch.size);
  in_flight_[batch.id] = batch.size;
  const amst::ChunkOptions options{.channel = pages_channel, .priority = priority, .tag = batch.id.value};
  const Bytes acknowledged_before = session.stats().payload_acknowledged;
  co_await session.send(options, std::move(batch.payload));
  order_.sent(batch.id);
  queue_moved_.notify_all();
  context_.changed.notify_all();
  // Only a send that waits for room in the window sees an acknowledgement. A real clock advances during every send.
  if (session.stats().payload_acknowledged > acknowledged_before) path_.was_full();
}

Task<void> SendStage::reserve(Bytes size) {
  made_ += size;
  co_await take_room(size);
}

// It polls, because the session does not report when a stream takes a chunk.
Task<void> SendStage::take_room(Bytes size) {
  while (unacknowledged_ > Bytes(0) && context_.session->stats().queued + size > std::max(queue_limit_, size)) {
    if (is_in_bulk_) path_.was_full();
    const Duration interval = is_in_bulk_ ? look_at_bulk_line_every : look_at_line_every;
    co_await queue_moved_.wait_until(context_.platform.now() + interval);
  }
  unacknowledged_ += size;
}

void SendStage::release(Bytes size) {
  unacknowledged_ -= size;
  acknowledged_ += size;
  path_.acknowledged(size, context_.session->stats().queued > Bytes(0));
  if (unmeasured_ > Bytes(0)) path_.skip(context_.platform.now());
  unmeasured_ -= std::min(unmeasured_, size);
  queue_moved_.notify_all();
  context_.changed.notify_all();
}

void SendStage::begin_measuring() {
  path_ = PathEstimate(context_.platform.now());
  unmeasured_ = unacknowledged_;
}

void SendStage::work_in_bulk() {
  is_in_bulk_ = true;
  const Duration waiting = bulk_line + bulk_line_round_trips * context_.session->path().rtt_min;
  queue_limit_ = std::max(bulk_line_least, bytes_in(waiting, link_));
  context_.changed.notify_all();
}

void SendStage::keep_queue_short(Duration waiting) {
  is_in_bulk_ = false;
  queue_limit_ = std::max(bytes_in(waiting, link_), short_line_least);
}

std::optional<Bytes> SendStage::sample_path() {
  const TimePoint now = context_.platform.now();
  const amst::Stats stats = context_.session->stats();
  if (!path_.due(now, stats.rtt)) return std::nullopt;
  const Bytes carried = path_.sample(now, stats.held_by_peer > stats.unreleased / 2);
  link_ = path_.carries();
  return carried;
}

}  // namespace dwcp::migration
