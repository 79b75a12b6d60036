// control() decides what a stream writes next, the lane writes it. Between two batches of a fast stream the lane would
// stand idle while the word goes to control() and back, some 100 us on two processors: a fifth of a stream of 2 GB/s.
// So the lane says when it begins the last piece of a batch, and is given the next one meanwhile.
#include "engine/amst/data_streams.hpp"
#include "engine/amst/path_fit.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::amst {
namespace {

// Below, the transport's own queue lasts longer than the crossing, and what is given ahead cannot be overtaken.
constexpr BitRate ahead_from(4'000'000'000);
// A larger batch outlasts the crossing so far that saving it is not worth waking control() once more.
constexpr Bytes ahead_below = MiB(2);
constexpr Bytes filler_queue_long = KiB(256);
constexpr Duration filler_poll_max = std::chrono::milliseconds(20);
// The rate may rise during a wait, which at a very low rate would last for hours.
constexpr Duration pacing_wait_max = std::chrono::milliseconds(20);

// On the lane.
Task<Look> write_piece(std::shared_ptr<DataStream> stream, ChunkEncoder* batch, Bytes piece) {
  const auto buffers = batch->next(piece);
  co_await write_all(*stream->transport, buffers, stream->written);
  co_return stream->seen();
}

}  // namespace

struct DataStreams::OnLane {
  Look look;
  std::uint64_t written = 0;  // the last batch
};

Task<void> DataStreams::write(Stream stream) {
  Failure reason;
  try {
    const Executor lane = stream->transport->executor();
    const bool uses_filler = platform::uses_filler(life_.platform);
    Duration backoff{0};
    while (stream->open && !life_.ended().code) {
      if (!stream->usable()) {
        sending_.wake_one();  // as below
        co_await stream->wake.wait();
      } else if (stream->help.probe || stream->help.relieves) {
        sending_.wake_one();  // as below
        ChunkEncoder batch = sending_.take_help(*stream);
        co_await write_batch(stream, batch);
      } else if (const Duration wait = commit_delay(stream->look.path); wait > Duration(0)) {
        sending_.wake_one();  // what this stream was woken for, another may take
                              // Filler leaves in a few large steps, so most polls of a long queue would see no change.
        const bool is_long = uses_filler && stream->look.path.unsent > filler_queue_long;
        backoff = is_long ? std::min(2 * backoff + wait, filler_poll_max) : Duration(0);
        co_await platform::sleep_for(life_.platform, std::max(wait, backoff));
        const Look look = co_await platform::on(lane, look_on_lane(stream));
        stream->look = look;
      } else if (!sending_.queue().ready()) {
        co_await sending_.wait_for_work(stream);
      } else if (const Duration pause = pacer_.delay(life_.now()); pause > Duration(0)) {
        co_await platform::sleep_for(life_.platform, std::min(pause, pacing_wait_max));
      } else {
        backoff = Duration(0);
        ChunkEncoder batch = sending_.take_batch(*stream);
        if (sending_.queue().ready()) sending_.wake_one();
        co_await write_batch(stream, batch);
        if (life_.platform.maybe("amst.lose_stream")) throw Error(Errc::unreachable, "given up by a rare path");
      }
    }
    co_return;
  } catch (const std::exception& error) {
    reason = data_failure(error);
  }
  lose(stream, reason);
}

void DataStreams::probe(ConnectionId id) {
  const Stream stream = held(id);
  stream->help.probe = true;
  stream->wake.notify_all();
}

void DataStreams::relieve(ConnectionId id, ConnectionId by) {
  const Stream stream = held(by);
  stream->help.relieves = id;
  stream->wake.notify_all();
}

Task<void> DataStreams::write_batch(const Stream& stream, ChunkEncoder& batch) {
  const Executor lane = stream->transport->executor();
  while (!batch.done() && stream->open) {
    if (const Duration pause = pacer_.delay(life_.now()); pause > Duration(0)) {
      co_await platform::sleep_for(life_.platform, std::min(pause, pacing_wait_max));
      continue;
    }
    if (pacer_.rate() == BitRate(0)) {
      co_await write_unpaced(stream, batch);
      continue;
    }
    const Bytes piece = pacer_.piece();
    const Bytes before(stream->written.load(std::memory_order_relaxed));
    pacer_.spend(piece, life_.now());
    const Look look = co_await platform::on(lane, write_piece(stream, &batch, piece));
    stream->look = look;
    // The last piece of a batch is smaller than what was spent for it; framing makes it larger.
    pacer_.correct(piece, look.written - before);
  }
}

Task<void> DataStreams::write_unpaced(const Stream& stream, ChunkEncoder& batch) {
  const Executor lane = stream->transport->executor();
  OnLane done{{}, stream->batches};
  do {
    done = co_await platform::on(lane, write_on_lane(life_.keep(*this), stream, &batch, done.written));
    stream->look = done.look;
    // One more was given when the lane had just ended.
  } while (stream->open && done.written != stream->batches);
}

// On the lane: what is left of the batch of that number, and those that are given meanwhile.
Task<DataStreams::OnLane> DataStreams::write_on_lane(std::shared_ptr<DataStreams> self, Stream stream,
                                                     ChunkEncoder* batch, std::uint64_t number) {
  const Executor control = self->life_.platform.control();
  const Bytes piece = Pacer(BitRate(0)).piece();
  for (;;) {
    while (!batch->done()) {
      const auto buffers = batch->next(piece);
      if (batch->done() && batch->wire_size() < ahead_below)
        asio::post(control, [self, stream, number, look = stream->seen()] { self->give_ahead(stream, number, look); });
      co_await write_all(*stream->transport, buffers, stream->written);
    }
    auto ahead = stream->ahead.take();
    if (!ahead) co_return OnLane{stream->seen(), number};
    *batch = std::move(*ahead);
    ++number;
  }
}

// The lane writes the last piece of the batch of that number. Nothing is given when control() has gone on since, nor
// where another stream would carry it sooner.
void DataStreams::give_ahead(const Stream& stream, std::uint64_t under_way, const Look& look) {
  if (life_.ended().code || under_way != stream->batches || !stream->usable()) return;
  if (pacer_.rate() != BitRate(0) || look.path.delivery_rate < ahead_from) return;
  if (sending_.some_are_idle() || !sending_.queue().ready()) return;
  stream->look = look;
  if (commit_delay(look.path) > Duration(0)) return;
  stream->ahead.put(sending_.take_batch(*stream));
}

}  // namespace dwcp::amst
