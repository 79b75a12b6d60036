#include "engine/history/writer.hpp"

#include <array>

#include "engine/base/hex.hpp"

namespace dwcp::history {
namespace {

constexpr Bytes segment_growth_max = KiB(512);
constexpr Millis tick_interval = std::chrono::hours(1);  // the most that a torn "until" line can lose

}  // namespace

Time Writer::advance() {
  const Time now = clock_();
  const Duration elapsed = platform_.now() - advanced_;
  advanced_ += elapsed;
  const bool continuous = store_.size_of(open_.id) > 0 && elapsed <= observation_lifetime &&
                          std::chrono::abs(now - open_.until - elapsed) <= sample_interval;
  if (continuous) {
    open_.until = std::max(open_.until, now);
    store_.extend(open_, "");
    if (now - appended_ >= tick_interval) append({now, "tick"});
  }
  if (!continuous || now - open_.start >= segment_duration || Bytes(open_.size - snapshot_size_) >= segment_growth_max)
    start_segment(now);
  return open_.until;
}

// A segment repeats all states, so that older ones can be deleted.
void Writer::start_segment(Time now) {
  std::array<std::byte, 8> random{};
  platform_.entropy(random);
  open_ = {std::to_string(now.time_since_epoch().count()) + "-" + to_hex(random), host_, now, now};
  append({now, "segment", host_, std::string(segment_format)});
  for (const auto& [kind, current] : states_)
    for (const auto& [subject, state] : current) append({now, kind, subject, state.name, state.details});
  snapshot_size_ = open_.size;
}

void Writer::append(const Entry& entry) {
  const std::string line = to_line(entry);
  open_.size += line.size();
  store_.extend(open_, line);
  appended_ = open_.until;
}

void Writer::set(const std::string& kind, States states, Duration age) {
  States& current = states_[kind];
  if (states == current) return;
  const Time time = advance() - std::chrono::floor<Millis>(age);
  for (const auto& [subject, state] : current)
    if (!states.contains(subject)) append({time, kind, subject});
  for (const auto& [subject, state] : states)
    if (current[subject] != state) append({time, kind, subject, state.name, state.details});
  current = std::move(states);
}

void Writer::event(const std::string& kind, const std::string& subject, const State& state) {
  append({advance(), kind, subject, state.name, state.details});
}

}  // namespace dwcp::history
