#include "engine/history/observations.hpp"

#include <charconv>

namespace dwcp::history {
namespace {

bool is_event(const std::string& kind) {
  return kind == "migration" || kind == "drill" || kind == "access" || kind == "audit";
}

Time start_of(const Observation& observation) { return observation.when.from; }

}  // namespace

std::vector<Interval> joined(std::vector<Interval> intervals) {
  std::ranges::sort(intervals, {}, &Interval::from);
  std::vector<Interval> result;
  for (const Interval& next : intervals) {
    if (result.empty() || result.back().to < next.from) result.push_back(next);
    result.back().to = std::max(result.back().to, next.to);
  }
  return result;
}

std::string Observation::text(const std::string& key) const {
  const auto found = details.find(key);
  return found == details.end() ? "" : found->second;
}

Millis Observation::millis(const std::string& key) const {
  const std::string digits = text(key);
  Millis::rep count = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), count);
  return std::clamp(Millis(count), Millis(0), end_of_time.time_since_epoch());
}

Observations::Observations(const std::vector<Segment>& segments) {
  for (const Segment& segment : segments) add(segment);
  for (auto& [kind, subjects] : kinds_)
    for (auto& [subject, list] : subjects) std::ranges::stable_sort(list, {}, start_of);
}

void Observations::add(const Segment& segment) {
  std::map<const std::vector<Observation>*, std::size_t> current;  // the state that holds, as an index into its list
  const std::vector<std::string_view> lines = intact_lines(segment.text);
  if (lines.empty()) return;
  // Damage may hide a change of state, so nothing holds beyond the last intact line.
  const bool whole = &lines.back().back() == &segment.text.back() && segment.text.size() == segment.info.size;
  const Time until = whole ? segment.info.until : parse_line(lines.back()).value_or(Entry()).time;
  for (const std::string_view line : lines) {
    std::optional<Entry> entry = parse_line(line);
    if (!entry) continue;
    if (entry->kind == "segment" && entry->state != segment_format) return;
    std::vector<Observation>& list = kinds_[entry->kind][entry->subject];
    Time time = std::max(entry->time, segment.info.start);
    if (const auto ended = current.extract(&list)) {
      Observation& previous = list[ended.mapped()];
      previous.when.to = time = std::max(time, previous.when.from);
      previous.unfinished = false;
    }
    if (entry->state.empty()) continue;
    const bool lasts = !is_event(entry->kind);
    if (lasts) current[&list] = list.size();
    const Interval when{time, lasts ? std::max(time, until) : time};
    list.push_back({when, segment.info.host, entry->subject, entry->state, std::move(entry->details), lasts});
  }
}

const Observations::BySubject& Observations::of(const std::string& kind) const {
  static const BySubject none;
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? none : found->second;
}

const std::vector<Observation>& Observations::of(const std::string& kind, const std::string& subject) const {
  static const std::vector<Observation> none;
  const auto found = of(kind).find(subject);
  return found == of(kind).end() ? none : found->second;
}

const Observation* Observations::first(const std::string& kind, const std::string& subject, Interval interval) const {
  const auto& list = of(kind, subject);
  const auto found = std::ranges::lower_bound(list, interval.from, {}, start_of);
  return found != list.end() && found->when.from <= interval.to ? &*found : nullptr;
}

const Observation* Observations::latest(const std::string& kind, const std::string& subject, Time time) const {
  const auto& list = of(kind, subject);
  const auto after = std::ranges::upper_bound(list, time, {}, start_of);
  return after == list.begin() ? nullptr : &*std::prev(after);
}

bool Observations::covers(const std::string& host, Time time) const {
  const Observation* run = latest("host", host, time);
  return run != nullptr && time < run->when.to;
}

}  // namespace dwcp::history
