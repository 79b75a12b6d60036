// Tells engine/mode what the session of a migration sees of its path in passing. Internal to this folder.
#pragma once

#include <map>
#include <span>

#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

class PathWatch {
 public:
  PathWatch(std::shared_ptr<Agent::State> agent, std::shared_ptr<amst::Session> session);
  ~PathWatch();
  PathWatch(const PathWatch&) = delete;
  PathWatch& operator=(const PathWatch&) = delete;

  // To be called several times in `sample_every`.
  // `others_wait`: who would send more, and holds it back for the sake of a short line.
  void look(bool others_wait);
  // While set, only a full path gives a rate.
  void set_mostly_idle(bool idle) { mostly_idle_ = idle; }

  // As often as sessions look at their streams.
  static constexpr Duration sample_every = std::chrono::milliseconds(250);

 private:
  struct Counted {
    unsigned connection = 0;  // of its index
    std::uint64_t sent = 0, repeated = 0;
    Bytes delivered{0};
  };
  // What was delivered since the last call; `sample` gets the segments.
  Bytes count(const amst::Stats& stats, mode::Sample& sample);
  bool path_is_full(const amst::Stats& stats, BitRate arrived) const;

  std::shared_ptr<Agent::State> agent_;
  std::shared_ptr<amst::Session> session_;
  mode::Source source_;
  TimePoint sampled_;
  BitRate rate_{0};                      // then
  bool always_more_ = true;              // since then there was something in line at each look
  Duration rtt_least_{0};                // that the connections told last
  std::map<unsigned, Counted> counted_;  // by the stream's index
  bool mostly_idle_ = false;
};

// Whether most of what the streams deliver is of those that always had something to send. `arrived`: of all together.
bool streams_fill_path(std::span<const amst::StreamInfo> streams, BitRate arrived);

// What the path of this migration is taken for; none: not known.
std::optional<mode::Mode> mode_of(const Agent::State& agent, const Request& request, const NodeId& partner);
// The same with its reason, for the report.
void tell_path(const Agent::State& agent, const Request& request, const NodeId& partner, Report& report);

// Tells mode::Paths, and records it where the mode changes.
void add_sample(Agent::State& agent, const NodeId& partner, mode::Source source, const mode::Sample& sample);

}  // namespace dwcp::migration
