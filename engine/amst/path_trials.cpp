#include "engine/amst/path_trials.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::amst {
namespace {

// "0.83 %"
std::string percent(double share) {
  const auto hundredths = static_cast<std::uint64_t>(std::llround(share * 10'000));
  const std::string fraction = std::to_string(100 + hundredths % 100);
  return std::to_string(hundredths / 100) + "." + fraction.substr(1) + " %";
}

std::string_view text_of(CongestionTrial::Verdict verdict) {
  switch (verdict) {
    case CongestionTrial::Verdict::pays:
      return "it pays";
    case CongestionTrial::Verdict::does_not_pay:
      return "it does not pay";
    case CongestionTrial::Verdict::too_little_sent:
      return "too little was sent to tell";
    case CongestionTrial::Verdict::disturbed:
      return "streams came or went, or the path was away";
  }
  return "";
}

bool runs_by_tcp(const DataStream& stream) { return stream.open && stream.transport->carrier() == Carrier::tcp; }

}  // namespace

PathTrials::PathTrials(const SessionLife& life, const Sending& sending, DataStreams& streams)
    : life_(life), sending_(sending), streams_(streams) {}

// Null where there are too many to watch: a peer that comes from ever other addresses.
PathTrials::Path* PathTrials::path_of(const DataStream& stream) {
  const auto local = stream.transport->local().address, remote = stream.transport->remote().address;
  for (Path& one : paths_)
    if (one.local == local && one.remote == remote) return &one;
  if (paths_.size() == Limits::endpoints_max) {
    const auto unused = std::ranges::find_if(paths_, [this](const Path& one) {
      return std::ranges::none_of(streams_.all(), [&one](const DataStream& s) {
        return s.open && s.transport->local().address == one.local && s.transport->remote().address == one.remote;
      });
    });
    if (unused == paths_.end()) return nullptr;
    paths_.erase(unused);
  }
  Path& added = paths_.emplace_back();
  added.local = local;
  added.remote = remote;
  return &added;
}

void PathTrials::count() {
  for (Path& one : paths_) {
    one.look.streams = 0;
    one.look.rtt = one.look.rtt_least = Duration(0);
    one.look.disturbed = life_.disturbed() || !had_bbr_.empty();
  }
  growth_.forget_gone([this](ConnectionId id) { return streams_.find(id) != nullptr; });
  for (const DataStream& stream : streams_.all()) {
    if (!runs_by_tcp(stream)) continue;
    Path* const of = path_of(stream);
    if (!of) continue;
    const PathSample& path = stream.look.path;
    CongestionTrial::Look& look = of->look;
    const Traffic grown = growth_.of(stream.id, stream.look.traffic());
    look.carried += grown.carried;
    look.sent += grown.sent;
    look.sent_again += grown.sent_again;
    look.disturbed = look.disturbed || stream.doubtful || stream.superseded || path.rtt_min <= Duration(0);
    look.running =
        look.streams == 0 || look.running == path.congestion ? path.congestion : CongestionControl::platform_default;
    look.rtt = std::max(look.rtt, path.rtt_smoothed);
    look.rtt_least = look.streams == 0 ? path.rtt_min : std::min(look.rtt_least, path.rtt_min);
    ++look.streams;
  }
}

void PathTrials::look() {
  if (life_.config.congestion != CongestionControl::by_path) return;
  count();
  const auto used = std::ranges::count_if(paths_, [](const Path& one) { return one.look.streams > 0; });
  for (Path& one : paths_) {
    const CongestionControl other =
        one.look.running == CongestionControl::bbr ? CongestionControl::cubic : CongestionControl::bbr;
    // A trial whose streams are all gone has to end.
    if ((one.look.streams == 0 || refused_.contains(other)) && !one.trial.trying()) continue;
    one.look.busy = sending_.queue().ready() && life_.connected();
    one.look.rate_limit =
        streams_.rate() / static_cast<std::uint64_t>(std::max<std::ptrdiff_t>(used, 1));  // of one rate for all
    if (const auto outcome = one.trial.look(one.look, life_.now())) report(one, *outcome);
  }
}

void PathTrials::report(const Path& path, const CongestionTrial::Outcome& outcome) {
  ++ended_;
  kept_ += outcome.kept() ? 1 : 0;
  life_.platform.record("amst.congestion", {{"peer", life_.peer()},
                                            {"remote", path.remote.to_string()},
                                            {"from", std::string(platform::name_of(outcome.from))},
                                            {"to", std::string(platform::name_of(outcome.to))},
                                            {"why", percent(outcome.again_before) + " sent again"},
                                            {"before_bps", outcome.before},
                                            {"during_bps", outcome.during},
                                            {"again_during", percent(outcome.again_during)},
                                            {"kept", outcome.kept()},
                                            {"verdict", std::string(text_of(outcome.verdict))}});
}

bool PathTrials::trying() const {
  return std::ranges::any_of(paths_, [](const Path& one) { return one.trial.trying(); });
}

void PathTrials::without_bbr_for(Duration time) {
  without_bbr_until_ = std::max(without_bbr_until_, life_.now() + time);
}

std::optional<CongestionControl> PathTrials::wanted_of(const DataStream& stream) {
  if (life_.now() < without_bbr_until_) {
    if (stream.look.path.congestion != CongestionControl::bbr) return std::nullopt;
    had_bbr_.insert(stream.id);
    return CongestionControl::cubic;
  }
  if (had_bbr_.erase(stream.id) > 0) return CongestionControl::bbr;
  const Path* const of = path_of(stream);
  return of ? of->trial.wanted() : std::nullopt;
}

// What the host refuses is said once, and not asked for again.
Task<void> PathTrials::settle() {
  if (life_.config.congestion != CongestionControl::by_path) co_return;
  std::vector<ConnectionId> ids;  // streams may come and go meanwhile
  for (const DataStream& stream : streams_.all()) ids.push_back(stream.id);
  for (const ConnectionId id : ids) {
    const DataStream* const stream = streams_.find(id);
    if (!stream || !runs_by_tcp(*stream)) continue;
    const auto wanted = wanted_of(*stream);
    if (!wanted || stream->look.path.congestion == *wanted || refused_.contains(*wanted)) continue;
    const Failure failure = co_await streams_.set_congestion(id, *wanted);
    if (failure.code) refused(*wanted, failure);
  }
  std::erase_if(had_bbr_, [this](ConnectionId id) { return streams_.find(id) == nullptr; });
}

void PathTrials::refused(CongestionControl wanted, const Failure& failure) {
  if (!refused_.insert(wanted).second) return;
  life_.platform.record(
      "amst.congestion_refused",
      {{"peer", life_.peer()}, {"wanted", std::string(platform::name_of(wanted))}, {"reason", failure.message()}});
  for (Path& one : paths_)
    if (one.trial.wanted() == wanted) one.trial.refused(life_.now());
}

void PathTrials::add_to(Stats& stats) const {
  stats.congestion_trials = ended_;
  stats.congestion_kept = kept_;
}

}  // namespace dwcp::amst
