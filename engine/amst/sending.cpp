#include "engine/amst/sending.hpp"

#include <algorithm>

#include "engine/amst/lies.hpp"
#include "engine/amst/path_fit.hpp"

namespace dwcp::amst {
namespace {

// Small chunks go to a stream together, so that crossing to its lane is paid once.
constexpr Bytes batch_size = KiB(256);
constexpr unsigned batch_chunks = 64;
// A guest stands still for what is urgent: other streams are to take their part of it.
constexpr Bytes urgent_batch_size = KiB(8);

}  // namespace

Sending::Sending(SessionLife& life)
    : life_(life),
      queue_(life.config.send_window, life.agreement.peer_window),
      room_(life.platform, life.platform.control()),
      acknowledged_(life.platform, life.platform.control()) {}

// ---- users

Task<Sequence> Sending::send(ChunkOptions options, std::vector<Slice> payload) {
  const Bytes most = life_.agreement.chunk_max;
  if (platform::Liar* const liar = life_.platform.liar()) payload = lied_payload(*liar, payload, most);
  Bytes length{0};
  for (const Slice& slice : payload) length += Bytes(slice.size());
  if (length == Bytes(0)) throw Error(Errc::bad_value, "an empty chunk; expected at least 1 byte");
  if (length > most)
    throw Error(Errc::frame_too_large,
                "a chunk of " + to_string(length) + "; the negotiated maximum is " + to_string(most));
  for (;;) {
    life_.throw_if_closing();
    if (queue_.has_room(options.priority, length)) break;
    co_await room_.wait();
  }
  const Sequence sequence = queue_.push(options, std::move(payload));
  wake_one();
  co_return sequence;
}

void Sending::on_acknowledged(Channel channel, std::function<void(std::uint64_t)> callback) {
  if (callback)
    listeners_[channel] = std::move(callback);
  else
    listeners_.erase(channel);
}

Task<void> Sending::drained() {
  const Sequence last = queue_.last_pushed();
  while (!queue_.all_released(last)) {
    life_.throw_if_ended();
    co_await acknowledged_.wait();
  }
}

void Sending::wake_users() {
  room_.notify_all();
  acknowledged_.notify_all();
}

// ---- data streams

ChunkEncoder Sending::take_batch(DataStream& stream) {
  Bytes limit = std::min(batch_size, unsent_allowance(stream.look.path));
  ChunkEncoder batch(life_.tag, life_.checks_bodies());
  for (unsigned i = 0; i < batch_chunks && batch.wire_size() < limit; ++i) {
    auto chunk = queue_.take(stream.id, stream.committed + batch.wire_size() + Bytes(wire::header_size));
    if (!chunk) break;
    if (chunk->options.priority == Priority::switchover) limit = std::min(limit, urgent_batch_size);
    count(*chunk);
    batch.add(std::move(*chunk));
  }
  stream.committed += batch.wire_size();
  ++stream.batches;
  return batch;
}

ChunkEncoder Sending::take_help(DataStream& stream) {
  ChunkEncoder batch(life_.tag, life_.checks_bodies());
  const auto [probe, other] = std::exchange(stream.help, {});
  if (probe) batch.add_probe();
  while (other) {
    auto chunk = queue_.take_over(*other, stream.id, stream.committed + batch.wire_size() + Bytes(wire::header_size));
    if (!chunk) break;
    count(*chunk);
    batch.add(std::move(*chunk));
  }
  stream.committed += batch.wire_size();
  ++stream.batches;
  return batch;
}

void Sending::count(const Outgoing& chunk) {
  if (chunk.repeated) {
    resent_ += chunk.again;
    if (chunk.again > Bytes(0)) ++chunks_resent_;
  } else {
    payload_sent_ += chunk.length;
    ++chunks_sent_;
  }
}

Task<void> Sending::wait_for_work(std::shared_ptr<DataStream> stream) {
  idle_.push_back(stream);
  co_await stream->wake.wait();
  std::erase(idle_, stream);
  if (!stream->usable()) wake_one();  // this wake-up belongs to another
}

void Sending::wake_one() {
  if (idle_.empty() || !queue_.ready()) return;
  const auto stream = idle_.front();
  idle_.erase(idle_.begin());
  stream->wake.notify_all();
}

void Sending::send_again(ConnectionId gone, Bytes transmitted) {
  if (queue_.requeue(gone, transmitted) > 0) wake_one();
}

// ---- the peer's word

Result<Sending::Released> Sending::acknowledge(const std::vector<Range>& received, const std::vector<Range>& released) {
  const Bytes before = queue_.total();
  Released result;
  for (const Range& range : received)
    if (Failure failure = queue_.received(range); failure.code) return failure;
  for (const Range& range : released)
    if (Failure failure = queue_.released(range, result.chunks); failure.code) return failure;
  result.payload = before - queue_.total();
  return result;
}

void Sending::announce(const Released& released) {
  payload_acknowledged_ += released.payload;
  if (released.chunks.empty()) return;
  wake_users();
  wake_one();
  for (const Acknowledged& chunk : released.chunks) {
    if (of_all_) of_all_(chunk.sequence);
    if (const auto listener = listeners_.find(chunk.channel); listener != listeners_.end()) listener->second(chunk.tag);
  }
}

void Sending::add_to(Stats& stats) const {
  stats.payload_sent = payload_sent_;
  stats.payload_acknowledged = payload_acknowledged_;
  stats.bytes_resent = resent_;
  stats.chunks_sent = chunks_sent_;
  stats.chunks_resent = chunks_resent_;
  stats.queued = queue_.queued();
  stats.unreleased = queue_.unreleased();
  stats.held_by_peer = queue_.held();
  stats.window = queue_.total();
}

}  // namespace dwcp::amst
