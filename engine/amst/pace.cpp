#include "engine/amst/pace.hpp"

#include <algorithm>

namespace dwcp::amst {
namespace {

// Of what the path carried before the outage, what is sent while a stream is doubtful.
constexpr BitRate not_quite(BitRate carried) { return carried - carried / 8; }

// 0 is no limit.
BitRate lower(BitRate rate, BitRate limit) {
  if (limit == BitRate(0)) return rate;
  return rate == BitRate(0) ? limit : std::min(rate, limit);
}

}  // namespace

Pace::Pace(const SessionLife& life, const Sending& sending, const ControlChannel& control, DataStreams& streams)
    : life_(life),
      sending_(sending),
      control_(control),
      streams_(streams),
      wanted_(life.config.rate_limit),
      carried_(life.now()) {}

void Pace::set_rate(BitRate rate) {
  wanted_ = rate;
  apply();
}

void Pace::look() {
  carried_.look(sending_.payload_acknowledged(), life_.now());
  leave_room();
  apply();
}

// One rate is for one path: with several, each would have to be judged by itself.
void Pace::leave_room() {
  if (!life_.config.courtesy) return;
  const PathSample sample = streams_.path(control_.rtt());
  Courtesy::Look look;
  look.carried = sending_.payload_acknowledged();
  look.sent_again = streams_.sent_again();
  look.delivered = sample.delivery_rate;
  look.rtt = sample.rtt_smoothed;
  look.rtt_min = sample.rtt_min;
  // Small chunks leave the queue at once, and wait for the limit in their streams.
  look.busy = (sending_.queue().ready() || (leaves_room() && streams_.waits_for_rate())) && life_.connected();
  // Whoever divides the line among sessions has said what others are to have; and a path that may not be filled tells
  // nothing of itself.
  look.disturbed = life_.disturbed() || wanted_ != life_.config.rate_limit;
  std::optional<asio::ip::address> one_peer;
  look.bbr = !streams_.all().empty();
  for (const DataStream& stream : streams_.all()) {
    if (!stream.open) continue;
    look.disturbed = look.disturbed || stream.doubtful || stream.superseded;
    const auto address = stream.transport->remote().address;
    look.bbr =
        look.bbr && stream.look.path.congestion == CongestionControl::bbr && one_peer.value_or(address) == address;
    one_peer = address;
  }
  courtesy_.look(look, life_.now());
}

// A doubtful stream has one try, and so long a pause after it that it is lost with it. The stand-ins must not drown it:
// they would all look for the path's limit at once, by filling its queue until it drops.
void Pace::apply() {
  const bool careful = std::ranges::any_of(streams_.all(), [](const DataStream& s) { return s.open && s.doubtful; });
  BitRate rate = wanted_;
  if (careful) rate = lower(rate, not_quite(carried_.best()));
  rate = lower(rate, courtesy_.limit());
  if (rate != streams_.rate()) streams_.set_rate(rate);
}

BitRate Pace::carries() const {
  if (const BitRate best = carried_.best(); best > BitRate(0)) return best;
  const TimePoint now = life_.now();
  Bytes sum{0};
  TimePoint first = now, last = TimePoint::min();
  for (const DataStream& stream : streams_.all()) {
    if (!stream.open) continue;
    sum += stream.watch.acknowledged();
    first = std::min(first, stream.joined);
    if (stream.watch.outstanding()) last = std::max(last, now - stream.watch.still(now));
  }
  return last > first ? rate_of(sum, last - first) : BitRate(0);
}

}  // namespace dwcp::amst
