// Appends this host's observations to its open segment, and starts a new one when needed.
#pragma once

#include <functional>

#include "engine/history/store.hpp"

namespace dwcp::history {

struct State {
  std::string name;
  Details details = {};
  friend bool operator==(const State&, const State&) = default;
};
using States = std::map<std::string, State>;  // by subject

// An observation is valid for this long. After that the subject is unobserved.
constexpr Millis observation_lifetime = 3 * sample_interval;

class Writer {
 public:
  // The references outlive this object.
  Writer(platform::Platform& platform, Store& store, std::string host, std::function<Time()> clock)
      : platform_(platform), store_(store), host_(std::move(host)), clock_(std::move(clock)) {}

  // Declares that all states still hold, and returns the time. If the process stalled or the clock was stepped since
  // the last call, that time stays unobserved.
  Time advance();
  // Replaces all states of a kind, as of `age` ago. Only changes are written.
  void set(const std::string& kind, States states, Duration age = {});
  const States& states(const std::string& kind) { return states_[kind]; }
  void event(const std::string& kind, const std::string& subject, const State& state);

 private:
  void start_segment(Time now);
  void append(const Entry& entry);

  platform::Platform& platform_;
  Store& store_;
  std::string host_;
  std::function<Time()> clock_;
  std::map<std::string, States> states_;
  SegmentInfo open_;
  std::size_t snapshot_size_ = 0;
  TimePoint advanced_{};
  Time appended_{};
};

}  // namespace dwcp::history
