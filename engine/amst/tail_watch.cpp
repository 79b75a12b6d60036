#include "engine/amst/tail_watch.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

constexpr Duration tail_looks_apart_least = std::chrono::milliseconds(5);
// A receiver may put off its acknowledgement for so long.
constexpr Duration still_least = std::chrono::milliseconds(40);
// Looks are at least this part of the wait so far apart: the longer that is, the less a round trip counts.
constexpr int tail_looks_each_wait = 16;
// Heartbeats of two round trips. With more unanswered the path is gone, and whatever is written waits for timers that
// double meanwhile: idle streams are better left fresh for its return.
constexpr std::size_t unanswered_most = 4;

}  // namespace

void TailWatch::keep_for(Duration time) {
  until_ = std::max(until_, life_.now() + time);
  if (!life_.ended().code && !std::exchange(running_, true)) life_.child(run());
}

Task<void> TailWatch::run() {
  for (const TimePoint began = life_.now(); life_.now() < until_ && !life_.ended().code;) {
    const Duration pause =
        std::max({tail_looks_apart_least, way_and_back() / 2, (life_.now() - began) / tail_looks_each_wait});
    co_await platform::sleep_for(life_.platform, pause);
    if (!life_.connected() || control_.heartbeats_unanswered() > unanswered_most) continue;
    control_.send_heartbeat();  // and its reply follows what the peer has said last
    if ((life_.agreement.peer.features & wire::feature_probes) == 0 || queue_.ready()) continue;
    const bool came = co_await streams_.look();
    if (came) control_.data_came();
    help_streams();
  }
  running_ = false;
}

void TailWatch::help_streams() {
  const auto out = queue_.out();
  std::vector<const DataStream*> idle;  // the one that may send most at once is last
  for (const DataStream& stream : streams_.all())
    if (stream.usable() && !stream.watch.outstanding() && !out.contains(stream.id)) idle.push_back(&stream);
  std::ranges::stable_sort(idle, {}, [](const DataStream* stream) { return stream->look.path.congestion_window; });
  const Duration patience = std::max(still_least, 2 * way_and_back());
  for (const auto& [id, held] : out) {
    const DataStream* stream = streams_.find(id);
    if (!stream || !stream->open || stream->transport->carrier() != Carrier::tcp) continue;
    if (stream->watch.still(life_.now()) > patience && !idle.empty()) {
      streams_.relieve(id, idle.back()->id);
      idle.pop_back();
    } else if (stream->watch.outstanding() && stream->look.path.unsent == Bytes(0)) {
      streams_.probe(id);
    }
  }
}

}  // namespace dwcp::amst
