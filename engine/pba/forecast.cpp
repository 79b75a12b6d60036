#include "engine/pba/forecast.hpp"

#include <algorithm>
namespace dwcp::pba {
namespace {

// What a path carries is another thing after an hour: factors by which it may then be off.
constexpr Duration old_after = std::chrono::hours(1);
constexpr double off_when_old = 2;
// What was seen for a moment may be less or more by such factors, and what the last transfer got.
constexpr double moment_less = 2.5, moment_more = 1.7;
constexpr double transfer_off = 1.15;
// That a path carries at least so little says nothing: the first bytes are hardly under way.
constexpr BitRate bound_least(1'000'000), measured_least(100'000);
// A forecast of the path that leaves more open says less than that.
constexpr double vague = 4;
// A path with such a round trip has no queue but those of its ports, which add at most so much.
constexpr Duration local_rtt = std::chrono::milliseconds(2), port_queue_most = std::chrono::milliseconds(25);
constexpr Duration least_rtt_holds = std::chrono::minutes(10), busy_within = std::chrono::seconds(3);

BitRate times(BitRate rate, double by) {
  return BitRate(static_cast<std::uint64_t>(static_cast<double>(rate.value) * by));
}

Quantiles<BitRate> rates_about(BitRate rate, double less, double more) {
  return {times(rate, 1 / less), times(rate, 2 / (1 + less)), rate, times(rate, (1 + more) / 2), times(rate, more)};
}

bool is_clear(const Quantiles<BitRate>& rate) {
  return static_cast<double>(rate.p95.value) <= vague * static_cast<double>(rate.p5.value);
}

}  // namespace

Forecasts::Path& Forecasts::path_to(const NodeId& peer) {
  if (const auto known = paths_.find(peer); known != paths_.end()) return known->second;
  if (paths_.size() >= peers_max)
    paths_.erase(std::ranges::min_element(paths_, {}, [](const auto& one) { return one.second.seen; }));
  return paths_[peer];
}

void Forecasts::Path::see_rtt(Duration one, TimePoint now) {
  if (one <= Duration(0) || (rtt_least > Duration(0) && one > rtt_least && now - rtt_least_seen < least_rtt_holds))
    return;
  rtt_least = one;
  rtt_least_seen = now;
}

// While migrations fill this host's port, even a new connection measures their queue.
Duration Forecasts::idle_rtt(const Path& path, Duration measured, TimePoint now) const {
  const auto is_near = [&](const Path& one) { return one.rtt_least > Duration(0) && one.rtt_least < local_rtt; };
  if (measured < local_rtt || measured > port_queue_most) return measured;
  if (is_near(path)) return path.rtt_least;
  for (const auto& [peer, other] : paths_)
    if (is_near(other) && now - other.seen < busy_within && now - path.seen < busy_within) return other.rtt_least;
  return measured;
}

bool Forecasts::is_local(const NodeId& peer, TimePoint now) const {
  const auto known = paths_.find(peer);
  if (known == paths_.end() || known->second.rtt == Duration(0)) return false;
  return idle_rtt(known->second, known->second.rtt, now) < local_rtt;
}

void Forecasts::look(const mode::Paths& paths) {
  for (const NodeId& peer : paths.peers()) {
    const mode::Detector& now = *paths.find(peer);
    const auto known = paths_.find(peer);
    if (known != paths_.end() && now.seen() <= known->second.seen) continue;
    Path& path = path_to(peer);
    // The detector keeps the rate of a path while nobody fills it. One that is the same to the bit was not measured
    // anew.
    const bool limited = now.rate_is_least() || now.rate() == path.rate;
    path.seen = now.seen();
    const bool tells = now.rate() >= bound_least || (now.rate() >= measured_least && !now.rate_is_least());
    path.measured = path.measured || tells;
    if (tells) path.rate = now.rate();
    path.rate_is_least = now.rate_is_least() || !path.measured;
    if (now.rtt() > Duration(0)) path.rtt = now.rtt();
    path.see_rtt(now.rtt(), now.seen());
    path.loss = now.loss();
    path.forecast.add(
        {.time = now.seen(), .rate = now.rate(), .limited = limited, .rtt = now.rtt(), .loss = now.loss()});
  }
}

void Forecasts::glimpse(const NodeId& peer, BitRate got, TimePoint now, Duration rtt) {
  const auto known = paths_.find(peer);
  const bool is_over = rtt == Duration(0);
  if (got == BitRate(0) || (!is_over && got < bound_least)) return;
  if (!is_over && known != paths_.end() && (!known->second.rate_is_least || known->second.rate >= got)) return;
  Path& path = path_to(peer);
  path.seen = now;
  path.rate = got;
  path.rate_is_least = !is_over;
  path.measured = is_over;
  if (is_over) path.forecast = PathForecast();
  if (path.rtt == Duration(0)) path.rtt = rtt;
  path.see_rtt(rtt, now);
}

std::optional<PathOutlook> Forecasts::path(const NodeId& peer, TimePoint when) const {
  const auto known = paths_.find(peer);
  return known == paths_.end() ? std::nullopt : known->second.forecast.at(when);
}

std::optional<MovingPath> Forecasts::meanwhile(const NodeId& peer, TimePoint now, SwitchoverTakes switchover) const {
  const auto known = paths_.find(peer);
  if (known == paths_.end() || known->second.rate == BitRate(0)) return {};
  const Path& path = known->second;
  MovingPath moving;  // its rates are of what arrived: losses are in them
  moving.switchover = switchover.hypervisors;
  moving.decision = switchover.decision;
  const auto outlook = path.forecast.at(now + horizons.back());
  if (!outlook && path.measured) {  // by a transfer that is over
    moving.rate = rates_about(path.rate, transfer_off, transfer_off);
  } else if (outlook && is_clear(outlook->rate_until) &&
             (!path.rate_is_least || outlook->rate_until.p95 >= path.rate)) {
    moving.rate = outlook->rate_until;
    moving.rate_is_least = outlook->rate_is_least;
    moving.rtt = outlook->rtt.p50;
  } else {
    moving.rate = rates_about(path.rate, moment_less, moment_more);
    moving.rate_is_least = path.rate_is_least;
  }
  if (moving.rtt == Duration(0)) moving.rtt = path.rtt;
  moving.rtt = idle_rtt(path, moving.rtt, now);
  const double age = std::clamp(to_seconds(now - path.seen) / to_seconds(old_after), 0.0, 1.0);
  const double off = 1 + (off_when_old - 1) * age;
  moving.rate.p5 = times(moving.rate.p5, 1 / off);
  moving.rate.p95 = times(moving.rate.p95, off);
  return moving;
}

std::optional<MigrationForecast> Forecasts::migration(const NodeId& peer, TimePoint now, const MovingGuest& guest,
                                                      const MovingTerms& terms, SwitchoverTakes switchover) const {
  const auto path = meanwhile(peer, now, switchover);
  return path ? forecast(guest, *path, terms) : std::nullopt;
}

}  // namespace dwcp::pba
