// The segments of all hosts, as intervals. Pure. README.md lists the kinds.
#pragma once

#include <algorithm>
#include <set>

#include "engine/history/segment.hpp"

namespace dwcp::history {

struct Interval {
  Time from{}, to{};

  Millis length() const { return std::max(to - from, Millis(0)); }
  bool contains(Time time) const { return from <= time && time <= to; }
  bool touches(Interval other) const { return from <= other.to && other.from <= to; }
  Interval within(Interval other) const { return {std::max(from, other.from), std::min(to, other.to)}; }
};

// Sorts the intervals, and joins those that touch.
std::vector<Interval> joined(std::vector<Interval> intervals);

struct Observation {
  Interval when;  // empty for an event
  std::string observer, subject, state;
  Details details = {};
  bool unfinished = false;  // it still held at the end of its segment

  // Empty or zero if it is missing.
  std::string text(const std::string& key) const;
  Millis millis(const std::string& key) const;
};

class Observations {
 public:
  using BySubject = std::map<std::string, std::vector<Observation>>;  // oldest first

  // Segments of an unknown format are skipped, so their time counts as unobserved.
  explicit Observations(const std::vector<Segment>& segments);

  const BySubject& of(const std::string& kind) const;
  const std::vector<Observation>& of(const std::string& kind, const std::string& subject) const;
  // The first one that starts in the interval, or null.
  const Observation* first(const std::string& kind, const std::string& subject, Interval interval) const;
  // The last one that starts no later than `time`, or null.
  const Observation* latest(const std::string& kind, const std::string& subject, Time time) const;
  // Whether the host's agent was recording.
  bool covers(const std::string& host, Time time) const;

 private:
  void add(const Segment& segment);

  std::map<std::string, BySubject> kinds_;
};

}  // namespace dwcp::history
