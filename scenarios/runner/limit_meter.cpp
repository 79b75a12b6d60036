#include "scenarios/runner/limit_meter.hpp"

#include <algorithm>

#include "scenarios/format/paths.hpp"

namespace dwcp::scenarios {
namespace {

constexpr double link_full_from = 0.75;  // a phase's mean includes its start and its end
constexpr double cores_busy_from = 0.7;  // one saturated thread limits a migration
constexpr Duration far_from = std::chrono::milliseconds(2);

}  // namespace

LimitMeter::Watched LimitMeter::watch(const Attempt& attempt) const {
  Watched watched;
  for (const Path& path : paths_between(scenario_.topology, attempt.from, attempt.event->to)) {
    watched.rtt = std::max(watched.rtt, 2 * delay_of(scenario_.topology, path));
    std::string sender = attempt.from;
    for (const std::size_t link : path.links) {
      const auto& ends = scenario_.topology.links[link].between;
      const bool forward = ends.front() == sender;
      watched.hops.push_back({link, &links_[link]->wire(forward ? sim::Direction::forward : sim::Direction::backward)});
      sender = forward ? ends.back() : ends.front();
    }
  }
  return watched;
}

LimitMeter::Phase LimitMeter::phase_of(const Attempt& attempt) {
  const migration::Progress& progress = attempt.progress;
  if (attempt.stopped && !attempt.resumed) return Phase::switchover;
  if (attempt.resumed) return progress.phase == migration::Phase::fetching ? Phase::later_rounds : Phase::switchover;
  if (progress.round > 1) return progress.staging ? Phase::staged : Phase::later_rounds;
  if (progress.sent > Bytes(0) && progress.round == 1) return Phase::first_pass;
  return progress.disk_total > Bytes(0) ? Phase::disks : progress.round == 1 ? Phase::first_pass : Phase::setup;
}

void LimitMeter::begin(Watched& watched, const Attempt& attempt, Duration now) const {
  watched.phase = phase_of(attempt);
  watched.began = now;
  watched.cpu = {cpu_(attempt.from), cpu_(attempt.event->to)};
  watched.wire = attempt.progress.wire;
  watched.backlog_s = 0;
  for (Hop& hop : watched.hops) hop = {hop.link, hop.wire, hop.wire->carried()};
}

void LimitMeter::look(Duration now) {
  const std::vector<Attempt>& attempts = experiment_.attempts();
  const double passed = to_seconds(now - std::exchange(looked_, now));
  for (auto it = open_.begin(); it != open_.end();) {
    const Attempt& attempt = attempts[it->first];
    Watched& watched = it->second;
    for (Hop& hop : watched.hops) hop.capacity_bits += static_cast<double>(hop.wire->options().rate.value) * passed;
    if (std::ranges::any_of(attempt.progress.streams, [](const auto& one) { return one.path.unsent > Bytes(0); }))
      watched.backlog_s += passed;
    if (attempt.over || phase_of(attempt) != watched.phase) {
      end(watched, attempt, now);
      begin(watched, attempt, now);
    }
    it = attempt.over ? open_.erase(it) : std::next(it);
  }
  for (; seen_ < attempts.size(); ++seen_)
    if (const Attempt& attempt = attempts[seen_]; !attempt.over && scenario_.topology.hosts.contains(attempt.event->to))
      begin(open_[seen_] = watch(attempt), attempt, now);
}

void LimitMeter::end(const Watched& watched, const Attempt& attempt, Duration now) {
  // A migration is queued until `asked`.
  const Duration time = now - std::max(watched.began, attempt.asked);
  if (time <= Duration(0) || watched.phase == Phase::staged) return;
  const Limit limit = limit_of(watched, attempt, time);
  times_[{watched.phase, limit.kind}][limit.where] += time;
}

bool LimitMeter::is_rate_limit(BitRate rate) const {
  const auto is_near = [rate](BitRate limit) { return limit > BitRate(0) && rate > limit * 3 / 4; };
  return is_near(scenario_.engine.session.rate_limit) || std::ranges::any_of(scenario_.events, [&](const Event& event) {
           const MigrationKeys* keys = migration_keys_of(event);
           return keys && is_near(keys->policy.bandwidth_max);
         });
}

LimitMeter::Limit LimitMeter::limit_of(const Watched& watched, const Attempt& attempt, Duration time) const {
  const bool is_far = watched.rtt >= far_from;
  if (watched.phase == Phase::later_rounds) return {"dirty rate"};
  if (watched.phase == Phase::setup) return {is_far && time < 20 * watched.rtt ? "latency" : "hypervisor"};
  const auto load = [](const Hop& hop) {
    return 8 * static_cast<double>((std::max(hop.wire->carried(), hop.carried) - hop.carried).value) /
           std::max(hop.capacity_bits, 1.0);
  };
  if (const auto fullest = std::ranges::max_element(watched.hops, {}, load);
      fullest != watched.hops.end() && load(*fullest) >= link_full_from) {
    const Link& link = scenario_.topology.links[fullest->link];
    return {kind_of(scenario_.topology, link), link.name};
  }
  if (watched.phase == Phase::switchover) return {is_far && time < 4 * watched.rtt ? "latency" : "downtime limit"};
  if (is_rate_limit(rate_of(std::max(attempt.progress.wire, watched.wire) - watched.wire, time)))
    return {"bandwidth limit"};
  // The encoder spends idle cores on stronger codecs, so busy cores prove nothing while TCP holds the data back.
  if (is_far && 2 * watched.backlog_s >= to_seconds(time)) return {"latency"};
  const Duration source = cpu_(attempt.from) - watched.cpu[0], destination = cpu_(attempt.event->to) - watched.cpu[1];
  if (to_seconds(std::max(source, destination)) >= cores_busy_from * to_seconds(time))
    return {"CPU", source >= destination ? attempt.from : attempt.event->to};
  if (watched.phase == Phase::disks && !is_far) return {"storage", attempt.from};
  return {"latency"};
}

void LimitMeter::add_to(reports::Result& result) {
  look(result.virtual_time);
  for (const auto& [index, watched] : open_) end(watched, experiment_.attempts()[index], result.virtual_time);
  // Until the first migration of a request starts, all of them wait for the plan.
  std::map<Duration, Duration> planning;
  for (const reports::MigrationResult& m : result.migrations)
    if (m.waited) {
      Duration& least = planning.try_emplace(m.started - *m.waited, *m.waited).first->second;
      least = std::min(least, *m.waited);
    }
  for (const reports::MigrationResult& m : result.migrations) {
    if (!m.waited) continue;
    const Duration plan = planning.at(m.started - *m.waited);
    times_[{Phase::planning, "agent"}][""] += plan;
    times_[{Phase::waiting, "concurrency"}][""] += *m.waited - plan;
  }
  constexpr std::array names{"planning",   "waiting",      "setup",  "disk copy",
                             "first pass", "later rounds", "staged", "switchover"};
  std::vector<std::pair<Phase, reports::PhaseLimit>> limits;
  for (const auto& [key, places] : times_) {
    reports::PhaseLimit limit{names.at(static_cast<std::size_t>(key.first)),
                              key.second,
                              {},
                              std::ranges::max_element(places, {}, [](const auto& one) { return one.second; })->first};
    for (const auto& [where, time] : places) limit.time += time;
    if (limit.time >= sample_interval) limits.emplace_back(key.first, std::move(limit));
  }
  std::ranges::stable_sort(limits, {}, [](const auto& one) { return std::pair(one.first, -one.second.time); });
  for (auto& [phase, limit] : limits) result.limits.push_back(std::move(limit));
}

}  // namespace dwcp::scenarios
