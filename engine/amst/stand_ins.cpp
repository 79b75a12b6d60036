#include "engine/amst/stand_ins.hpp"

#include <algorithm>
#include <utility>

namespace dwcp::amst {
namespace {

constexpr unsigned most_doublings = 10;  // of a patience that the streams' timeout ends in any case
constexpr Duration timed_least = std::chrono::milliseconds(200);  // that says how fast a stream goes
constexpr double crawls_from = 1.5;                               // times as long as another would take

// Of what the peer has not released, what doubtful streams may hold before one of them is given up for the room.
constexpr Bytes most_of(Bytes window) { return window - window / 4; }

}  // namespace

StandIns::StandIns(const SessionLife& life, const SendQueue& queue, const ControlChannel& control, const Pace& pace,
                   Paths& paths, DataStreams& streams)
    : life_(life), queue_(queue), control_(control), pace_(pace), paths_(paths), streams_(streams) {}

void StandIns::look() {
  if (control_.silent()) return;
  for (const DataStream& stream : streams_.all())
    if (stream.open) see_whether_it_moves(stream);
  time_streams();
  weigh();
}

void StandIns::see_whether_it_moves(const DataStream& stream) {
  const PathWatch& path = control_.path();
  const Standing standing = stream.watch.standing(path, control_.rtt(), life_.now());
  if (standing == Standing::lost) return give_up(stream.id, "no progress while the path works");
  // A short silence in between gives it another grace, but that is not to move.
  const bool doubtful = standing == Standing::doubtful || (stream.doubtful && !stream.watch.moves(path));
  if (doubtful == stream.doubtful) return;
  // The control connection may have left this path for another, and taken it for dead since.
  if (paths_.dialing() && !doubtful) paths_.works(paths_.of(stream.transport->remote()));
  streams_.set_doubtful(stream.id, doubtful);
}

void StandIns::time_streams() {
  std::erase_if(timed_, [this](const auto& timed) {
    const DataStream* stream = streams_.find(timed.first);
    return !stream || !stream->open || !stream->watch.outstanding();
  });
  const TimePoint now = life_.now();
  for (const DataStream& stream : streams_.all()) {
    if (!stream.open || !stream.watch.outstanding()) continue;
    const Bytes acknowledged = stream.watch.acknowledged();
    Timed& timed = timed_.try_emplace(stream.id, Timed{now, acknowledged}).first->second;
    timed.committed_before = std::exchange(timed.committed, stream.committed);
    if (now - timed.since < std::max(timed_least, 2 * control_.rtt())) continue;
    timed.rate = rate_of(acknowledged - timed.acknowledged, now - timed.since);
    timed.since = now;
    timed.acknowledged = acknowledged;
  }
}

// BBR keeps to the rate that others left it, long after they are gone. What such a stream holds, one that is idle
// would bring much sooner; and the more so it must be, the more often that was thought of these chunks.
bool StandIns::crawls(const DataStream& stream) const {
  const auto timed = timed_.find(stream.id);
  if (timed == timed_.end() || timed->second.rate == BitRate(0)) return false;
  std::vector<BitRate> idle;
  for (const DataStream& other : streams_.all())
    if (other.usable() && !other.watch.outstanding()) idle.push_back(other.look.path.delivery_rate);
  if (idle.empty()) return false;
  std::ranges::sort(idle);
  const BitRate usual = idle[idle.size() / 2];
  const auto out = queue_.out();
  const auto held = out.find(stream.id);
  // Where somebody stands still, TailWatch helps: to give a stream up takes a round trip more.
  if (usual == BitRate(0) || held == out.end() || held->second.urgent) return false;
  // One that was given all of that since the last look may have been idle in between: its rate is then the sender's.
  if (held->second.from >= timed->second.committed_before) return false;
  const Duration anew = transfer_time(held->second.bytes, usual) + 2 * control_.rtt();
  const Duration as_it_goes = transfer_time(stream.look.in_transport(), timed->second.rate);
  return to_seconds(as_it_goes) > crawls_from * to_seconds(anew) * (1U << std::min(held->second.lost, most_doublings));
}

void StandIns::give_up(ConnectionId id, std::string_view why) {
  streams_.lose(id, {Errc::timed_out, std::string(why)});
}

// With stand-ins for all of these there are no more than Limits::streams_max.
bool StandIns::may_stand_in(unsigned index) const { return life_.config.streams + index < Limits::streams_max; }

// It holds what another could send. A stream may stand still while the path works: several losses in a row, in a short
// queue that the others fill or behind an outage, wait for a timer that has doubled each time. That counts where
// nothing more is to be sent.
bool StandIns::holds_up(const DataStream& stream) const {
  if (!stream.open) return false;
  const bool still = stream.watch.still(life_.now()) > std::max(control_.path().grace(), 2 * control_.rtt());
  return stream.doubtful || (sender_pauses() && (still || crawls(stream)));
}

bool StandIns::sender_pauses() const {
  return queue_.queued() == Bytes(0) && queue_.has_room(Priority::background, life_.agreement.chunk_max);
}

// One that did not come back with its path waits for a timer that grew with the outage. Another may only stand still
// among those that fill a short queue: on a slow line what it holds takes longer to send again than to wait for, at
// first. What was lost that way before waits twice as long each time: a crowded line carries it when it is left alone.
bool StandIns::worth_sending_again(ConnectionId id, const SendQueue::Out& held) const {
  const DataStream& stream = *streams_.find(id);
  const BitRate rate = pace_.carries();
  const Duration again = rate == BitRate(0) ? Duration(0) : transfer_time(held.bytes, rate);
  const Duration patience = control_.path().grace() * (1U << std::min(held.lost, most_doublings));
  return stream.doubtful || crawls(stream) || stream.watch.still(life_.now()) >= std::max(again, patience);
}

StandIns::Held StandIns::weigh_each(const std::map<ConnectionId, SendQueue::Out>& out) {
  Held held;
  for (const DataStream& stream : streams_.all()) {
    held.some_usable = held.some_usable || stream.usable();
    if (!holds_up(stream)) continue;
    const auto found = out.find(stream.id);
    const SendQueue::Out its = found == out.end() ? SendQueue::Out{} : found->second;
    if (its.urgent) {
      give_up(stream.id, "stalled with urgent data while the path works");
    } else if (paths_.dialing() && !stream.superseded && !may_stand_in(stream.index)) {
      give_up(stream.id, "stalled while the path works, and no spare stream is left");
    } else {
      held.by.emplace_back(its, stream.id);
      held.sum += its.bytes;
    }
  }
  return held;
}

void StandIns::weigh() {
  if (std::ranges::none_of(streams_.all(), [this](const DataStream& stream) { return holds_up(stream); })) return;
  const auto out = queue_.out();
  Bytes all{0};
  for (const auto& [id, one] : out) all += one.bytes;
  const Held held = weigh_each(out);
  if (held.by.empty()) return;
  const ConnectionId least =
      std::ranges::min_element(held.by, [](auto& a, auto& b) { return a.first.bytes < b.first.bytes; })->second;
  // Only the dialing side can bring up a stand-in, and it does not know what we wait for: it replaces what is lost.
  if (!paths_.dialing() && !held.some_usable)
    return give_up(least, "no stream has made progress since the path recovered");
  if (held.sum == Bytes(0) || queue_.ready()) return;
  const bool nothing_else = held.sum == all;
  const bool receiver_waits = queue_.unreleased() > all;
  if (nothing_else && (sender_pauses() || receiver_waits)) {
    for (const auto& [its, id] : held.by)
      if (worth_sending_again(id, its)) give_up(id, "it holds the only remaining data");
  } else if (!sender_pauses() && (nothing_else || held.sum > most_of(queue_.unreleased()))) {
    give_up(least, "its data fills the window and blocks other streams");
  }
}

}  // namespace dwcp::amst
