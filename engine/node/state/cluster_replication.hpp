// A replicated guest as operators see it.
#pragma once

#include <array>

#include "engine/node/state/calendar.hpp"
#include "engine/node/state/policy.hpp"

namespace dwcp::node {

struct ClusterPoint {
  CalendarTime time{};
  bool quiesced = false;
  std::uint64_t sequence = 0;
};

struct ClusterDrill {
  std::uint64_t id = 0;
  std::string state;
  CalendarTime started{};
  Duration recovery_time{0}, data_age{0};
  std::string detail;
};

struct ClusterPreserved {
  std::string host;
  CalendarTime time{};
  std::vector<std::string> paths;
  Bytes size{0};
};

// A failover, an undo or a commit that an operator has asked for.
struct ClusterFailoverJob {
  enum class State : std::uint8_t { running, succeeded, failed };
  enum class Action : std::uint8_t { failover, undo, commit };
  std::string id;
  State state = State::running;
  std::optional<CalendarTime> point = {};
  std::string error = {};
  Action action = Action::failover;
};

// engine/api/messages/replication.cpp describes the fields.
struct ClusterReplication {
  enum class State { syncing, replicating, paused, guest_off, failing, source_unreachable, failing_over, stopped };
  static constexpr std::array state_names{"syncing", "replicating",        "paused",       "guest_off",
                                          "failing", "source_unreachable", "failing_over", "stopped"};

  struct Source {
    std::string problem;
    Bytes sent{0}, backlog{0}, compared{0}, to_compare{0};
    std::uint64_t resyncs = 0, rpo_misses = 0;
    bool verifying = false;
    std::optional<Bytes> repaired;
  };
  struct Replica {
    std::string obstacle;
    std::optional<CalendarTime> oldest_point, newest_point;
    std::uint64_t point_count = 0;
    Bytes history{0};
    std::vector<ClusterDrill> drills;
    std::vector<ClusterPoint> points;
    std::optional<CalendarTime> checked_at;
    bool checking = false;
    Bytes damaged{0}, found{0};
  };
  // The points from before a failover, on the guest's host.
  struct Kept {
    std::uint64_t point_count = 0;
    std::optional<CalendarTime> until;
    std::vector<ClusterPoint> points;
  };

  std::string uuid, guest, from, to;
  ReplicationSettings settings;
  State state = State::stopped;
  std::optional<Duration> lag;
  bool rpo_missed = false;
  std::string hook_error;
  Source source;
  Replica replica;
  std::vector<ClusterPreserved> preserved;
  Kept kept;
  std::string previous_replica;
  std::vector<ClusterFailoverJob> jobs = {};
};

std::string_view name_of(ClusterReplication::State state);

}  // namespace dwcp::node
