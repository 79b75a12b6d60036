// What is seen of the data streams: each at a time by a look on its lane, and all together from the last looks.
#include <algorithm>

#include "engine/amst/data_streams.hpp"
#include "engine/amst/path_fit.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

constexpr Bytes segment{1448};  // of an Ethernet frame, the least that is usual

// On the stream's lane. What went wrong, if anything did.
Task<Failure> change(std::shared_ptr<Transport> transport, CongestionControl wanted) {
  Failure failure;
  try {
    transport->set_congestion(wanted);
  } catch (const Error& error) {
    failure = {error.code(), error.detail()};
  }
  co_return failure;
}

}  // namespace

Task<bool> DataStreams::look() {
  bool came = false;
  const auto streams = streams_;  // some may come and go meanwhile
  for (const auto& [id, stream] : streams) {
    if (!stream->open) continue;
    const Executor lane = stream->transport->executor();
    const Look look = co_await platform::on(lane, look_on_lane(stream));
    stream->look = look;
    const std::uint64_t again = std::max(look.path.segments_retransmitted, stream->sent_again_seen);
    sent_again_ += segment * (again - std::exchange(stream->sent_again_seen, again));
    if (!std::exchange(stream->reported, true)) report_path(*stream);
    stream->watch.look(look.traffic().carried, look.in_transport() > Bytes(0), life_.now());
    const std::uint64_t read = stream->read;
    came = came || read > stream->read_seen;
    stream->read_seen = read;
  }
  co_return came;
}

// What carries the stream, and what by_path decided for it.
void DataStreams::report_path(const DataStream& stream) {
  const Carrier carrier = stream.transport->carrier();
  const PathSample& path = stream.look.path;
  life_.platform.record(
      "amst.stream_path",
      {{"peer", life_.peer()},
       {"index", stream.index},
       {"connection", stream.id.value},
       {"carrier", std::string(name_of(carrier))},
       {"congestion", std::string(carrier == Carrier::tcp ? platform::name_of(path.congestion) : "by the adapter")},
       {"rtt_ns", path.rtt_smoothed}});
}

Task<Failure> DataStreams::set_congestion(ConnectionId id, CongestionControl wanted) {
  const Stream stream = held(id);
  if (!stream) co_return Failure{};
  const Executor lane = stream->transport->executor();
  const Failure failure = co_await platform::on(lane, change(stream->transport, wanted));
  if (!failure.code) stream->look.path.congestion = wanted;
  co_return failure;
}

PathSample DataStreams::path(Duration rtt) const {
  PathSample sum;
  Duration total_rtt{0};
  std::int64_t count = 0;
  for (const DataStream& stream : all()) {
    if (!stream.open || stream.doubtful) continue;  // its figures are those of before the outage
    const PathSample& one = stream.look.path;
    sum.delivery_rate += one.delivery_rate;
    sum.congestion_window += one.congestion_window;
    sum.unacknowledged += one.unacknowledged;
    sum.unsent += one.unsent;
    sum.delivered += one.delivered;
    sum.segments_retransmitted += one.segments_retransmitted;
    sum.congestion = one.congestion;
    if (one.rtt_smoothed <= Duration(0)) continue;
    total_rtt += one.rtt_smoothed;
    ++count;
    if (one.rtt_min > Duration(0))
      sum.rtt_min = sum.rtt_min == Duration(0) ? one.rtt_min : std::min(sum.rtt_min, one.rtt_min);
  }
  sum.rtt_smoothed = count > 0 ? total_rtt / count : rtt;
  return sum;
}

Bytes DataStreams::chunk_size() const {
  const Bytes most = life_.agreement.chunk_max;
  BitRate rates{0};
  std::uint64_t count = 0;
  for (const DataStream& stream : all()) {
    if (!stream.usable()) continue;
    rates += expected_rate(stream.look.path);
    ++count;
  }
  if (count == 0) return fitting_chunk(BitRate(0), most);
  BitRate one = rates / count;
  if (pacer_.rate() != BitRate(0)) one = std::min(one, std::max(BitRate(1), pacer_.rate() / count));
  return fitting_chunk(one, most);
}

void DataStreams::add_to(Stats& stats) const {
  stats.streams_lost = lost_;
  stats.streams.reserve(slots_.size());
  for (const auto& [index, slot] : slots_) stats.streams.push_back(slot);
  for (const DataStream& stream : all()) {
    const auto slot = std::ranges::lower_bound(stats.streams, stream.index, {}, &StreamInfo::index);
    slot->sent += Bytes(stream.written.load());
    slot->received += Bytes(stream.read.load());
    if (stream.open) slot->path = stream.look.path;
  }
  for (const StreamInfo& slot : stats.streams) {
    stats.bytes_wire += slot.sent;
    stats.bytes_wire_received += slot.received;
  }
}

}  // namespace dwcp::amst
