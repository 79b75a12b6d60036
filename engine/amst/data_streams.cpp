#include "engine/amst/data_streams.hpp"
#include "engine/amst/filler_transport.hpp"
#include "engine/platform/filler.hpp"

#include <algorithm>

namespace dwcp::amst {

DataStreams::DataStreams(SessionLife& life, Sending& sending, Receiving& receiving, Paths& paths)
    : life_(life), sending_(sending), receiving_(receiving), paths_(paths), pacer_(life.config.rate_limit) {}

DataStreams::Stream DataStreams::held(ConnectionId id) const {
  const auto it = streams_.find(id.value);
  return it == streams_.end() ? nullptr : it->second;
}

std::size_t DataStreams::open_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(all(), [](const DataStream& s) { return s.open && !s.finishing_since; }));
}

void DataStreams::wake_all() {
  for (const auto& [id, stream] : streams_) stream->wake.notify_all();
}

// ---- joining

void DataStreams::adopt(ConnectionId id, unsigned index, std::shared_ptr<Transport> transport) {
  if (life_.ended().code || gone_early_.erase(id.value) > 0) {
    asio::post(transport->executor(), [transport] { transport->close(); });
    return;
  }
  make_room(index);
  if (platform::uses_filler(life_.platform)) transport = with_filler(std::move(transport));
  const auto stream =
      std::make_shared<DataStream>(life_.platform, id, index, std::move(transport), life_.config.stream_timeout);
  streams_.emplace(id.value, stream);
  StreamInfo& slot = slots_[index];
  slot.index = index;
  slot.carrier = stream->transport->carrier();
  slot.remote = stream->transport->remote();
  ++slot.joined;
  life_.platform.record("amst.stream_joined", {{"peer", life_.peer()},
                                               {"index", index},
                                               {"connection", id.value},
                                               {"carrier", std::string(name_of(slot.carrier))},
                                               {"remote", to_string(slot.remote)}});
  supersede_older(index);
  life_.child(stream->transport->executor(), read(life_.keep(*this), stream));
  life_.child(write(stream));
  life_.update_state("stream joined");
  life_.changed.notify_all();
}

// An index has two open streams at most, the session Limits::streams_max. Called before one of `index` is added.
void DataStreams::make_room(unsigned index) {
  const auto open = [&] { return std::ranges::count_if(all(), [](const DataStream& stream) { return stream.open; }); };
  const Failure reason{Errc::unreachable, "replaced by a new connection"};
  for (const auto& [id, stream] : streams_)
    if (stream->open && stream->superseded && (stream->index == index || open() >= Limits::streams_max))
      lose(stream, reason);
  for (const auto& [id, stream] : streams_)
    if (stream->open && stream->index == index && open() >= Limits::streams_max) lose(stream, reason);
}

// Ids rise, so the newest is the last; a connection that was slow to join may come behind it.
void DataStreams::supersede_older(unsigned index) {
  bool newest = true;
  for (auto it = streams_.rbegin(); it != streams_.rend(); ++it) {
    DataStream& stream = *it->second;
    if (!stream.open || stream.index != index) continue;
    stream.superseded = !newest;
    stream.wake.notify_all();
    newest = false;
  }
  slots_[index].connected = !newest;
}

// ---- reading

Task<void> DataStreams::read(std::shared_ptr<DataStreams> self, Stream stream) {
  const Executor control = self->life_.platform.control();
  Failure reason;
  try {
    ChunkReader reader = self->receiving_.reader(*stream->transport, stream->read);
    for (;;) {
      ReceivedChunk chunk = co_await reader.next();
      // Not awaited: what is under way is bounded by the receive window.
      asio::post(control,
                 [self, stream, chunk = std::move(chunk)]() mutable { self->arrived(stream, std::move(chunk)); });
    }
  } catch (const std::exception& error) {
    reason = data_failure(error);
  }
  asio::post(control, [self, stream, reason] { self->reader_ended(stream, reason); });
}

void DataStreams::arrived(const Stream& stream, ReceivedChunk chunk) {
  if (life_.ended().code) return;
  if (const Failure failure = receiving_.arrived(std::move(chunk)); failure.code) return lose(stream, failure);
  life_.tell_peer();
}

bool DataStreams::input_ended_in_order(const DataStream& stream, const Failure& reason) const {
  return !paths_.dialing() && stream.open && reason.code == asio::error::eof && !life_.ended().code;
}

void DataStreams::reader_ended(const Stream& stream, const Failure& reason) {
  stream->input_over = true;
  if (input_ended_in_order(*stream, reason)) {
    stream->finishing_since = life_.now();
    return;
  }
  lose(stream, reason);
  tell_gone(stream);
}

void DataStreams::tell_gone(const Stream& stream) {
  if (std::exchange(stream->reader_ended, true)) return;
  gone_to_tell_.push_back(stream->id.value);
  life_.tell_peer();
  settle(stream);
}

// ---- losing

void DataStreams::lose(ConnectionId id, const Failure& reason) {
  if (const Stream stream = held(id)) lose(stream, reason);
}

void DataStreams::lose_all(const Failure& reason) {
  const auto streams = streams_;  // losing one may settle it
  for (const auto& [id, stream] : streams) lose(stream, reason);
}

void DataStreams::lose(const Stream& stream, const Failure& reason) {
  if (!stream->open) return;
  stream->open = false;
  supersede_older(stream->index);
  if (!life_.ended().code) {
    const bool retired = stream->finishing_since && !sending_.queue().out().contains(stream->id);
    if (!retired) {
      life_.note_trouble(reason);
      ++lost_;
      paths_.stream_lost(*stream, reason);
    }
    life_.platform.record(retired ? "amst.stream_retired" : "amst.stream_lost",
                          {{"peer", life_.peer()},
                           {"index", stream->index},
                           {"connection", stream->id.value},
                           {"reason", retired ? "replaced by another stream" : reason.message()}});
  }
  const auto self = life_.keep(*this);
  asio::post(stream->transport->executor(), [self, stream] {
    const Look last = stream->seen();
    stream->transport->close();
    asio::post(self->life_.platform.control(), [self, stream, last] { self->closed(stream, last); });
  });
  stream->wake.notify_all();
  life_.may_dial.notify_all();
  if (stream->input_over) tell_gone(stream);
  life_.update_state("no data stream left");
}

void DataStreams::closed(const Stream& stream, const Look& last) {
  // A socket in error may not know its queues any more: what was not sent at the last look was not sent.
  const Bytes unsent = std::max(last.path.unsent, stream->look.path.unsent);
  stream->look.written = std::max(last.written, stream->look.written);
  stream->look.path.unsent = std::min(unsent, stream->look.written);
  stream->closed = true;
  settle(stream);
}

void DataStreams::peer_ended(ConnectionId id) {
  if (const Stream stream = held(id)) return peer_ended(stream);
  gone_early_.insert(id.value);
  if (gone_early_.size() > gone_early_max) gone_early_.erase(gone_early_.begin());
  // The acceptor may have sent chunks on a connection whose welcome came too late. It resends them once it hears this.
  if (!paths_.dialing() || gone_to_tell_.size() >= gone_early_max) return;
  gone_to_tell_.push_back(id.value);
  life_.tell_peer();
}

void DataStreams::peer_ended(const Stream& stream) {
  stream->peer_ended = true;
  lose(stream, {Errc::unreachable, "abandoned by the peer"});
  settle(stream);
}

void DataStreams::peer_reads(const std::vector<std::uint32_t>& connections, ConnectionId told_on) {
  const auto streams = streams_;  // some are settled by this
  for (const auto& [id, stream] : streams)
    if (id < told_on.value && std::ranges::find(connections, id) == connections.end()) peer_ended(stream);
}

std::vector<std::uint32_t> DataStreams::still_read() const {
  std::vector<std::uint32_t> result;
  for (const DataStream& stream : all())
    if (!stream.reader_ended) result.push_back(static_cast<std::uint32_t>(stream.id.value));
  return result;
}

void DataStreams::settle(const Stream& stream) {
  if (!stream->closed || !stream->reader_ended || !stream->peer_ended) return;
  if (streams_.erase(stream->id.value) == 0) return;
  StreamInfo& slot = slots_[stream->index];
  slot.sent += Bytes(stream->written.load());
  slot.received += Bytes(stream->read.load());
  sending_.send_again(stream->id, stream->look.written - stream->look.path.unsent);
}

// ---- others in their place

void DataStreams::set_doubtful(ConnectionId id, bool doubtful) {
  const Stream stream = held(id);
  if (!stream || stream->doubtful == doubtful) return;
  stream->doubtful = doubtful;
  life_.platform.record(doubtful ? "amst.stream_doubtful" : "amst.stream_moves_again",
                        {{"peer", life_.peer()}, {"index", stream->index}, {"connection", id.value}});
  stream->wake.notify_all();
  life_.may_dial.notify_all();
}

void DataStreams::set_leaving(ConnectionId id, bool leaving) {
  const Stream stream = held(id);
  if (!stream || stream->leaving == leaving) return;
  stream->leaving = leaving;
  stream->wake.notify_all();
}

// The dialing side ends its direction first, the accepting side when it has read that: so neither closes a connection
// on which the other's chunks are still out.
void DataStreams::finish_spare() {
  const auto ends = [](const DataStream& s) { return s.open && (s.superseded || s.leaving || s.finishing_since); };
  if (std::ranges::none_of(all(), ends)) return;
  const auto out = sending_.queue().out();
  for (const auto& [id, stream] : streams_) {
    if (!ends(*stream)) continue;
    if (stream->finishing_since && life_.now() - *stream->finishing_since > life_.config.stream_timeout) {
      lose(stream, {Errc::timed_out, "the peer did not end it"});
    } else if (out.contains(stream->id)) {
      continue;
    } else if (stream->input_over) {
      lose(stream, {Errc::unreachable, "ended normally"});
    } else if (paths_.dialing() && !stream->finishing_since) {
      stream->finishing_since = life_.now();
      asio::post(stream->transport->executor(), [stream] { stream->transport->shutdown_send(); });
    }
  }
}

}  // namespace dwcp::amst
