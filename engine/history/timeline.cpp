#include "engine/history/timeline.hpp"

namespace dwcp::history {
namespace {

// Within this time the next sample has shown a change.
constexpr Millis sampling_delay = sample_interval * 3 / 2;

using Sightings = std::vector<const Observation*>;

// Samples miss or inflate a short pause, so the migration's own measurement replaces them. A long measurement is not
// used: it includes the time that the source waited for a lost confirmation.
void add_migration(const Observation& ended, std::vector<Observation>& list) {
  const Millis downtime = ended.millis("downtime");
  if (downtime == Millis(0) || (ended.state != "completed" && ended.state != "rolled_back")) return;
  const Time paused = ended.when.from - ended.millis("paused_ago"), resumed = paused + downtime;
  const std::string host = ended.state == "completed" ? ended.text("to") : ended.observer;
  const bool brief = downtime <= 2 * sample_interval;
  if (brief) list.push_back({{paused, resumed}, ended.observer, "", "measured_pause"});
  if (brief || ended.state == "completed")
    list.push_back({{resumed, resumed + (brief ? sampling_delay : Millis(1))}, host, "", "resumed"});
}

const Observation* with_state(const Sightings& sightings, std::string_view state) {
  const auto found = std::ranges::find(sightings.rbegin(), sightings.rend(), state, &Observation::state);
  return found == sightings.rend() ? nullptr : *found;
}

// Classifies consecutive intervals. Hosts keep definitions of guests that have left, so only the host on which the
// guest was last active can say why it is off.
class Classifier {
 public:
  Period next(Interval when, const Sightings& sightings) {
    for (const std::string_view state : {"measured_pause", "resumed", "running", "switchover", "paused"})
      if (const Observation* active = with_state(sightings, state); active && (in_service_ || state != "paused"))
        return while_active(when, *active, with_state(sightings, "incoming") != nullptr);
    if (host_.empty() && !sightings.empty()) {
      host_ = sightings.front()->observer;
      in_service_ = with_state(sightings, "crashed") || with_state(sightings, "fenced");
    }
    const auto own = std::ranges::find(sightings, host_, &Observation::observer);
    if (own == sightings.end()) return {when, Service::unknown, host_, in_service_ ? "unobserved" : "shut_down"};
    const std::string& state = (*own)->state;
    if (state == "unknown" || state == "incoming" || state == "quarantined")
      return {when, Service::unknown, host_, in_service_ ? "unclear" : "shut_down"};
    in_service_ = in_service_ && state != "shut_down";
    return in_service_ ? Period{when, Service::outage, host_, state} : Period{when, Service::stopped, host_};
  }

 private:
  Period while_active(Interval when, const Observation& active, bool destination_waits) {
    host_ = active.observer;
    in_service_ = true;
    if (active.state == "paused") return {when, Service::outage, host_, "paused"};
    if (active.state == "running" || active.state == "resumed") return {when, Service::up, host_};
    return {when, Service::pause, host_, "switchover", active.state == "switchover" && !destination_waits};
  }

  std::string host_;
  bool in_service_ = false;
};

void append_period(std::vector<Period>& periods, const Period& next) {
  const auto key = [](const Period& one) { return std::tie(one.service, one.host, one.cause, one.presumed); };
  if (next.when.length() == Millis(0)) return;
  if (periods.empty() || key(periods.back()) != key(next)) periods.push_back(next);
  periods.back().when.to = next.when.to;
}

std::vector<Period> classify(std::vector<Observation> list, Time now) {
  std::ranges::stable_sort(list, {}, [](const Observation& one) { return one.when.from; });
  std::set<Time> edges{now};
  for (const Observation& one : list) edges.insert({one.when.from, one.when.to});
  std::vector<Period> periods;
  Classifier classifier;
  Sightings current;
  auto upcoming = list.begin();
  for (auto edge = edges.begin(); *edge < now; ++edge) {
    for (; upcoming != list.end() && upcoming->when.from <= *edge; ++upcoming) current.push_back(&*upcoming);
    std::erase_if(current, [&](const Observation* one) { return one->when.to <= *edge; });
    append_period(periods, classifier.next({*edge, *std::next(edge)}, current));
  }
  return periods;
}

// A guest that vanished may have moved to a host that was not recording. Returns when that was ruled out.
Time end_of_search(const Observations& all, Interval absence) {
  Time end = absence.from;
  for (const auto& [host, runs] : all.of("host")) {
    const auto has = [&, name = host](const char* kind, Interval when) {
      return std::ranges::any_of(all.of(kind, name), [&](const Observation& one) { return one.when.touches(when); });
    };
    if (!all.latest("host", host, absence.from) || all.covers(host, absence.from)) continue;
    if (has("lost", {absence.from, absence.from})) continue;
    const Observation* news = all.first("lost", host, absence);
    if (!news) news = all.first("host", host, absence);
    if (news || has("unreachable", absence)) end = std::max(end, news ? news->when.from : absence.to);
  }
  return end;
}

// An unobserved period becomes an outage only with proof that the guest did not survive it.
std::vector<Period> explain_gap(const Observations& all, const Period& gap, const Period* next, bool is_protected) {
  const auto [from, to] = gap.when;
  const bool departed = gap.cause == "unobserved" && all.covers(gap.host, from);
  if (departed || gap.cause == "shut_down") {
    if (next) return {{gap.when, Service::unknown, gap.host}};
    const Time gone = departed ? end_of_search(all, gap.when) : from;
    return {{{from, gone}, Service::unknown, gap.host}, {{gone, to}, Service::stopped, gap.host}};
  }
  const Observation* lost = all.first("lost", gap.host, gap.when);
  if (!lost && next && next->cause == "host_boot") return {{gap.when, Service::outage, gap.host, "host_boot", true}};
  if (!lost) return {{gap.when, Service::unknown, gap.host}};
  // Nothing will restart an unprotected guest of a removed host.
  const Time confirmed = lost->when.from;
  const Observation* removed = next || is_protected ? nullptr : all.first("removed", gap.host, {confirmed, to});
  const Time end = removed ? removed->when.from : to;
  return {{{from, confirmed}, Service::outage, gap.host, "host_lost", true},
          {{confirmed, end}, Service::outage, gap.host, "host_lost"},
          {{end, to}, Service::stopped, gap.host}};
}

void mark_long_pauses(std::vector<Period>& periods) {
  const auto is_pause = [](const Period& one) { return one.service == Service::pause; };
  for (auto first = std::ranges::find_if(periods, is_pause); first != periods.end();) {
    const auto end = std::find_if_not(first, periods.end(), is_pause);
    if (std::prev(end)->when.to - first->when.from > pause_max)
      std::for_each(first, end, [](Period& one) { one.service = Service::outage; });
    first = std::find_if(end, periods.end(), is_pause);
  }
}

}  // namespace

std::vector<Timeline> timelines(const Observations& observations, Time now) {
  Observations::BySubject measured;
  for (const auto& [id, steps] : observations.of("migration"))
    if (!steps.empty()) add_migration(steps.back(), measured[steps.front().text("uuid")]);
  std::vector<Timeline> result;
  for (const auto& [uuid, sampled] : observations.of("guest")) {
    if (sampled.empty()) continue;
    std::vector<Observation> list = std::move(measured[uuid]);
    list.insert(list.end(), sampled.begin(), sampled.end());
    const std::vector<Period> raw = classify(std::move(list), now);
    const bool is_protected = sampled.back().details.contains("protected");
    Timeline timeline{uuid, sampled.back().text("name"), {}};
    for (std::size_t i = 0; i < raw.size(); ++i) {
      const Period* next = i + 1 < raw.size() ? &raw[i + 1] : nullptr;
      const bool is_gap = raw[i].service == Service::unknown;
      for (const Period& part : is_gap ? explain_gap(observations, raw[i], next, is_protected) : std::vector{raw[i]})
        append_period(timeline.periods, part);
    }
    mark_long_pauses(timeline.periods);
    result.push_back(std::move(timeline));
  }
  std::ranges::stable_sort(result, {}, &Timeline::name);
  return result;
}

}  // namespace dwcp::history
