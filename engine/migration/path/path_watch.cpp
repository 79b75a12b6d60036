#include "engine/migration/path/path_watch.hpp"

#include <algorithm>

namespace dwcp::migration {

void add_sample(Agent::State& agent, const NodeId& partner, mode::Source source, const mode::Sample& sample) {
  const auto change = agent.paths.add(partner, source, sample);
  if (!change) return;
  agent.platform.record("path.mode_changed",
                        {{"peer", partner.text},
                         {"from", std::string(change->from ? mode::name_of(*change->from) : "unknown")},
                         {"to", std::string(mode::name_of(change->to))},
                         {"epoch", change->epoch},
                         {"reason", change->reason}});
}

std::optional<mode::Mode> mode_of(const Agent::State& agent, const Request& request, const NodeId& partner) {
  return request.mode ? request.mode : agent.paths.mode(partner);
}

void tell_path(const Agent::State& agent, const Request& request, const NodeId& partner, Report& report) {
  report.mode = mode_of(agent, request, partner);
  const mode::Detector* path = agent.paths.find(partner);
  if (path)
    report.path = path->reason(agent.platform.now(), {}, request.mode);
  else if (report.mode)
    report.path = mode::Detector().reason(agent.platform.now(), {}, report.mode);
}

PathWatch::PathWatch(std::shared_ptr<Agent::State> agent, std::shared_ptr<amst::Session> session)
    : agent_(std::move(agent)),
      session_(std::move(session)),
      source_(agent_->paths.new_source()),
      sampled_(agent_->platform.now()) {}

PathWatch::~PathWatch() { agent_->paths.leave(session_->peer().node, source_); }

// Linux tells the last rate that the application did not limit, however old (tcp_rate.c). One that is far above what
// has arrived is that of a burst, and says nothing of now.
bool streams_fill_path(std::span<const amst::StreamInfo> streams, BitRate arrived) {
  constexpr unsigned far_above = 4;
  BitRate filling{0}, limited{0};
  for (const amst::StreamInfo& stream : streams) {
    if (stream.path.application_limited)
      limited += stream.path.delivery_rate;
    else if (stream.path.delivery_rate <= arrived * far_above)
      filling += stream.path.delivery_rate;
  }
  return filling > limited;
}

// Where streams wait for data, or the destination has what it cannot take in as fast, a processor is what limits.
bool PathWatch::path_is_full(const amst::Stats& stats, BitRate arrived) const {
  if (!always_more_ || session_->rate() > BitRate(0) || stats.held_by_peer > stats.unreleased / 2) return false;
  return streams_fill_path(stats.streams, arrived);
}

// Connections come and go, and each counts from its own beginning. The transports know what has arrived: what the
// destination releases comes in pieces.
Bytes PathWatch::count(const amst::Stats& stats, mode::Sample& sample) {
  Bytes arrived{0};
  for (const amst::StreamInfo& stream : stats.streams) {
    Counted& seen = counted_[stream.index];
    if (stream.joined != seen.connection) seen = {.connection = stream.joined};
    const Counted now{stream.joined, std::max(stream.path.segments_sent, seen.sent),
                      std::max(stream.path.segments_retransmitted, seen.repeated),
                      std::max(stream.path.delivered, seen.delivered)};
    sample.segments += now.sent - seen.sent;
    sample.repeated += now.repeated - seen.repeated;
    arrived += now.delivered - seen.delivered;
    seen = now;
  }
  return arrived;
}

void PathWatch::look(bool others_wait) {
  const TimePoint now = agent_->platform.now();
  const amst::Stats stats = session_->stats();
  const bool more = others_wait || stats.queued > Bytes(0);
  always_more_ = always_more_ && more;
  if (now - sampled_ < sample_every || session_->state() != amst::State::connected) return;
  mode::Sample sample;
  sample.time = now;
  sample.rate = rate_of(count(stats, sample), now - sampled_);
  // Connections that have just begun send more with each round trip.
  const bool grows = sample.rate > rate_ * 5 / 4;
  sample.limited = grows || !path_is_full(stats, sample.rate);
  sample.under_way = stats.unreleased > Bytes(0);
  sample.streams = static_cast<unsigned>(std::ranges::count_if(stats.streams, &amst::StreamInfo::connected));
  // A connection that sends nothing keeps the round trip that it had, with the queue of that time.
  if (sample.rate > BitRate(0)) {
    const platform::PathSample path = session_->path();
    sample.rtt = path.rtt_smoothed;
    // They remember their least round trip for minutes: it is news when it falls.
    if (rtt_least_ == Duration(0) || path.rtt_min < rtt_least_) sample.rtt_least = path.rtt_min;
    rtt_least_ = path.rtt_min;
  }
  sampled_ = now;
  rate_ = sample.rate;
  always_more_ = more;
  if (mostly_idle_ && sample.limited) {
    sample.rate = BitRate(0);
    sample.under_way = false;
  }
  add_sample(*agent_, session_->peer().node, source_, sample);
}

}  // namespace dwcp::migration
