// What replication reports.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::replication {

// UTC by the clock of the replica's host.
using PointTime = std::chrono::sys_time<std::chrono::milliseconds>;

struct RecoveryPoint {
  PointTime time{};  // the data is no older than this
  bool quiesced = false;
  std::uint64_t sequence = 0;  // ascending; it orders the points, and `time` is only a label
};

enum class SourceState : std::uint8_t { syncing, replicating, paused, guest_off, failing };
//   syncing    the first copy, or a comparison by digests
//   paused     for a migration, or for somebody's backup
//   guest_off  and the newest point holds its final state

// Counters start at 0 with each run of the agent.
struct SourceStatus {
  SourceState state = SourceState::syncing;
  std::string problem = {};
  std::optional<Duration> lag = {};  // age of the newest recovery point; none: there is none, or it is not known yet
  bool rpo_missed = false;
  std::uint64_t rpo_misses = 0, points = 0, resyncs = 0;
  Bytes sent{0};                       // encoded
  Bytes backlog{0};                    // changed, and not yet read
  Bytes compared{0}, to_compare{0};    // while syncing
  bool verifying = false;              // from the request until its result
  std::optional<Bytes> repaired = {};  // what the last verification found damaged
};

struct DrillResult {
  enum class State : std::uint8_t { running, passed, failed };
  std::uint64_t id = 0;  // ascending for each replica
  State state = State::running;
  PointTime started{};
  Duration recovery_time{0};  // until the check ended
  Duration data_age{0};       // at the start
  std::string detail = {};    // what was checked, or why it failed
};

}  // namespace dwcp::replication
