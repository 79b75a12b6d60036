// Replication in a scenario: its keys and events.
#pragma once

#include <optional>
#include <string>

#include "engine/base/units.hpp"

namespace dwcp::scenarios {

// The options of `dwcp replicate`. Those that are left out are left to the agent.
struct ReplicationKeys {
  std::string to;
  std::optional<Duration> rpo, keep, max_data_loss;
  std::optional<Bytes> keep_space;
  std::optional<bool> quiesce;
  std::optional<unsigned> start_order;
  std::optional<std::string> hook;
};

struct ReplicateEvent : ReplicationKeys {
  std::string vm;
  bool wait = false;
};

struct RecoveryKeys {
  std::string vm, site;           // exactly one
  std::optional<Duration> point;  // since the start of the run
  std::string from;               // a bucket
  std::optional<unsigned> sequence;
};
struct FailoverEvent : RecoveryKeys {
  bool confirm_lost = false, accept_damage = false, no_undo = false, power_off = false;
};
struct DrillEvent : RecoveryKeys {
  std::string check;
  std::optional<Duration> timeout;
};

}  // namespace dwcp::scenarios
