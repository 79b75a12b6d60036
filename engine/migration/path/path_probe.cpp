#include "engine/migration/path/path_probe.hpp"

#include <algorithm>
#include <optional>

#include "engine/migration/path/path_watch.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {
namespace {

constexpr Bytes probe_least = MiB(1);  // less says little of a fast path
constexpr Bytes chunk_first = KiB(8), chunk_most = KiB(256);
constexpr Bytes under_way_least = MiB(1);  // processors are late to answer at times
constexpr Bytes backlog_tells = KiB(256);
constexpr Bytes burst_most = MiB(8);  // that a shaped line takes as fast as processors give it
constexpr Duration look_at_backlog_every = std::chrono::milliseconds(3);
constexpr Duration ramps_from = std::chrono::milliseconds(1);  // of round trip
constexpr BitRate line_filled(10'000'000'000);
constexpr unsigned starved_periods_max = 10;
constexpr unsigned above_mean_most = 8;  // the rate of streams that double it with each round trip, at the probe's end

// What was acknowledged of a probe, and when.
class Arrivals {
 public:
  // Filler ramps up more slowly than data, which changes the result where the probe ends within the ramp-up.
  Arrivals(platform::Platform& platform, amst::Session& session, Duration rtt)
      : platform_(platform),
        session_(session),
        arrived_(platform, platform.control()),
        zeros_(platform::uses_filler(platform) && rtt < ramps_from ? platform::filler(chunk_most)
                                                                   : Slice::adopt(ByteVector(chunk_most.value))) {
    session_.on_acknowledged(pages_channel, [this](std::uint64_t size) { arrived(Bytes(size)); });
  }
  ~Arrivals() { session_.on_acknowledged(pages_channel, {}); }
  Arrivals(const Arrivals&) = delete;
  Arrivals& operator=(const Arrivals&) = delete;

  Task<void> send(Bytes size) {
    std::vector<Slice> payload(1, zeros_.sub(0, size.value));
    const amst::ChunkOptions options{.channel = pages_channel, .tag = size.value};
    co_await session_.send(options, std::move(payload));
  }
  // False when that does not come in time.
  Task<bool> more(TimePoint until) { return arrived_.wait_until(until); }
  Bytes sum() const { return sum_; }
  // When the streams had found theirs, and before the last pieces, for which a lost segment may have them wait long.
  BitRate rate() const {
    const auto after = [this](Bytes part) {
      return std::ranges::find_if(marks_, [part](const Mark& mark) { return mark.sum >= part; });
    };
    const auto from = after(sum_ / 2), to = after(sum_ * 7 / 8);
    if (to == marks_.end()) return BitRate(0);
    // On a fast path all of that may be acknowledged at once.
    const Mark first = from != to ? *from : to == marks_.begin() ? Mark{began_} : *std::prev(to);
    // Acknowledgements that come together are a microsecond apart, on any path.
    const BitRate most = rate_of(sum_, platform_.now() - began_) * above_mean_most;
    return std::min(most, rate_of(to->sum - first.sum, to->time - first.time));
  }

 private:
  struct Mark {
    TimePoint time;
    Bytes sum{0};
  };
  void arrived(Bytes size) {
    sum_ += size;
    const TimePoint now = platform_.now();
    if (marks_.empty() || marks_.back().time != now) marks_.push_back({now, sum_});
    marks_.back().sum = sum_;
    arrived_.notify_all();
  }

  platform::Platform& platform_;
  amst::Session& session_;
  platform::Event arrived_;
  const Slice zeros_;
  const TimePoint began_ = platform_.now();
  std::vector<Mark> marks_;  // at most one for each chunk
  Bytes sum_{0};
};

// Where what is under way waits: in the transport here, for the line, or elsewhere, for a processor. Only the last
// looks count: at first connections are still growing, and a shaper lets a burst through.
class Backlog {
 public:
  Task<void> look(amst::Session& session, Bytes under_way, TimePoint now) {
    if (under_way < backlog_tells || (next_ && now < *next_)) co_return;
    next_ = now + look_at_backlog_every;
    const platform::PathSample path = co_await session.look_at_path();
    // Behind a full line it is two thirds, as chunks count until all of them has arrived; behind processors a tenth.
    behind_line_ = path.unsent + path.unacknowledged > under_way / 3 ? behind_line_ + 1 : 0;
  }
  bool waits_for_line() const { return behind_line_ > 0; }
  // One look may have met a lost segment.
  bool is_in_doubt(Bytes arrived) const {
    return behind_line_ == 1 || (behind_line_ == 0 && next_ && arrived < burst_most);
  }

 private:
  std::optional<TimePoint> next_;
  unsigned behind_line_ = 0;  // looks in a row
};

enum class ProbeLimit { unknown, link, cpu };

// A slow link has a queue in the transport. If there is none and the rate is low, an agent has waited for a CPU.
Task<bool> is_starved(amst::Session& session, const Arrivals& arrivals, Bytes sent) {
  if (session.rate() > BitRate(0) || arrivals.rate() >= worth_trying) co_return false;
  const Bytes in_flight = sent - arrivals.sum();
  const platform::PathSample path = co_await session.look_at_path();
  co_return path.unsent + path.unacknowledged <= in_flight / 8;
}

// The guest waits until all of it has arrived. So no more is under way than has arrived, and than fills the fastest
// line that matters to the choice.
Task<ProbeLimit> fill(platform::Platform& platform, amst::Session& session, Arrivals& arrivals, Bytes most,
                      Duration rtt) {
  TimePoint usually = platform.now() + probe_time + probe_round_trips * rtt;
  const Bytes under_way_most = under_way_least + bytes_in(rtt, line_filled);
  Backlog backlog;
  const auto until = [&] { return backlog.is_in_doubt(arrivals.sum()) ? usually + probe_time : usually; };
  unsigned starved_periods = 0;
  for (Bytes sent{0}; sent < most;) {
    if (platform.now() >= until()) {
      const bool starved = co_await is_starved(session, arrivals, sent);
      if (!starved) break;
      if (++starved_periods > starved_periods_max) co_return ProbeLimit::cpu;
      usually = platform.now() + probe_time;
    }
    if (sent - arrivals.sum() <= std::clamp(arrivals.sum(), chunk_first, under_way_most)) {
      const Bytes chunk = std::clamp(arrivals.sum() / 32, chunk_first, chunk_most);
      co_await arrivals.send(chunk);
      sent += chunk;
    } else {
      co_await arrivals.more(until());
      co_await backlog.look(session, sent - arrivals.sum(), platform.now());
    }
  }
  co_return backlog.waits_for_line() ? ProbeLimit::link : ProbeLimit::unknown;
}

}  // namespace

bool bursts_were_fast(const amst::Stats& stats) {
  unsigned fast = 0, slow = 0;
  for (const amst::StreamInfo& stream : stats.streams)
    if (stream.sent >= chunk_first) ++(stream.path.delivery_rate >= mode::Detector::fast ? fast : slow);
  return fast >= 2 && fast > slow;
}

Task<bool> probe_path(Agent::State& agent, amst::Session& session, Bytes most) {
  const NodeId peer = session.peer().node;
  platform::Platform& platform = agent.platform;
  most = std::min(most, probe_bytes);
  if (most < probe_least) co_return false;
  mode::Sample sample;
  // As the transport saw it: processors may be busy, and answer late.
  const platform::PathSample path = co_await session.look_at_path();
  sample.rtt = sample.rtt_least = path.rtt_min;
  if (path.rtt_min == Duration(0) || path.rtt_min >= mode::Detector::near_rtt) co_return false;
  Arrivals arrivals(platform, session, path.rtt_min);
  const ProbeLimit limit = co_await fill(platform, session, arrivals, most, path.rtt_min);
  const bool filled = limit == ProbeLimit::link;
  co_await session.drained();  // what comes after an offer is the guest's
  sample.rate = arrivals.rate();
  // A rate that the operator has limited is as real as a slow link.
  if (!filled && sample.rate < worth_trying && session.rate() == BitRate(0)) {
    co_await session.look_at_path();
    if (limit == ProbeLimit::cpu || bursts_were_fast(session.stats())) sample.rate = worth_trying;
  }
  sample.time = platform.now();
  sample.decides = true;
  platform.record(
      "path.probed",
      {{"peer", peer.text}, {"size_bytes", arrivals.sum()}, {"rate_bps", sample.rate}, {"line_full", filled}});
  const mode::Source source = agent.paths.new_source();
  add_sample(agent, peer, source, sample);
  agent.paths.leave(peer, source);
  co_return filled;
}

}  // namespace dwcp::migration
