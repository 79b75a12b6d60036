// What a scenario asks of the engine.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "config/binding.hpp"
#include "config/fraction.hpp"
#include "engine/base/units.hpp"
#include "engine/migration/policy.hpp"
#include "scenarios/format/replication.hpp"
#include "scenarios/format/rollout.hpp"

namespace dwcp::scenarios {

using config::Fraction;

enum class Mode { automatic, datacenter, internet, hybrid };

// Keys that the file leaves out are left to the agent's configuration.
struct EventPolicy : migration::Policy {
  std::set<std::string> given = {};
};

// The options of `dwcp migrate`.
struct MigrationKeys {
  EventPolicy policy;
  bool post_copy = false, copy_disks = false;
  std::optional<bool> carry = {};  // its hypervisors' own streams, or encode its memory; left out: by the path
  std::vector<std::string> only_disks = {}, keep_disks = {};
  bool overwrite = false, eject = false, sync_writes = false;
  Mode mode = Mode::automatic;
  bool offline = false;
  bool stage = false;
  std::optional<Duration> stage_limit = {}, switchover_in = {}, switchover_at = {};
};

struct MigrateEvent : MigrationKeys {
  std::string vm, to;  // an empty `to`: the agent chooses
};
struct CancelEvent {
  std::string vm;
};
struct SwitchoverEvent {
  std::string vm;  // empty: all staged plans
  Duration in{0};
  std::optional<Duration> at = {};
};
struct TuneEvent {
  std::string vm;
  std::optional<BitRate> bandwidth;
  std::optional<Duration> downtime;
  bool post_copy = false;
};
// Every VM of a host, or of all hosts of a site or a rack, to others.
struct EvacuateEvent : MigrationKeys {
  std::string host;             // empty: `site` or `rack` is meant
  std::vector<std::string> to;  // empty: to all others that they reach
  unsigned at_once = 4;
  std::string site;
  std::optional<Duration> by;        // the last VM is to have left, since the beginning
  std::vector<std::string> emptied;  // all hosts that the event empties, once the scenario is read; none takes a VM
  std::string rack = {};
  std::optional<bool> stay_closed = {};  // set once the scenario is read
  bool minimize_cost = false;
};
// Rules that are broken are kept again, and full hosts give VMs to emptier ones.
struct RebalanceEvent : MigrationKeys {
  unsigned at_once = 4;
  bool consolidate = false;
  bool minimize_cost = false;
};
struct RolloutEvent : MigrationKeys, RolloutKeys {};
// A VM moves to another host again and again, both drawn from the seed.
struct ChurnEvent {
  Duration every{0}, until{0};
  std::vector<std::string> vms;  // empty: any
  EventPolicy policy;
  bool copy_disks = false;
  Fraction post_copy{0};  // of the moves
  Fraction carry{0};      // of the others
};
// A VM goes back to the host where it was at the beginning, wherever it is by now.
struct RecallEvent : MigrationKeys {
  std::string vm;
};
// Moves that were planned before, wave by wave: each begins when those of the wave before are over.
struct PlanEvent : MigrationKeys {
  struct Move {
    std::string vm, to;
    unsigned wave = 1;
  };
  std::vector<Move> moves;
  unsigned at_once = 4;  // from one host
  std::optional<Duration> by;
};
// A host finds out what its path to another carries, for its forecasts.
struct TryPathEvent {
  std::string from, to;
};
struct IndexEvent {
  std::string vm, to;
};
struct HostEvent {
  std::string host;
};
struct CloseEvent : HostEvent {};
struct ReleaseEvent : HostEvent {};
struct LostEvent : HostEvent {};
struct BackEvent : HostEvent {};
struct JoinEvent : HostEvent {};
struct LeaveEvent : HostEvent {};
struct RecoverEvent : HostEvent {};
struct RemoveEvent : HostEvent {};
struct RevokeEvent : HostEvent {};
struct RotateCaEvent : HostEvent {};
struct BackupEvent : HostEvent {};
struct RestoreEvent : HostEvent {};
struct DoctorEvent : HostEvent {};
struct ClearCacheEvent : HostEvent {};
struct WarmCacheEvent : HostEvent {
  std::string image;
  std::optional<std::string> sender;
};
struct GuestEvent {
  std::string vm;
};
struct ProtectEvent : GuestEvent {};
struct UnprotectEvent : GuestEvent {};
struct UnreplicateEvent : GuestEvent {};
struct VerifyEvent : GuestEvent {};
struct SyncEvent : GuestEvent {};
struct DiscardEvent : GuestEvent {};
struct ScrubEvent : GuestEvent {};
struct CommitEvent : GuestEvent {};
struct RulesEvent {
  std::string add, remove;  // exactly one
};
// Compares the agents' status with the world.
struct StatusEvent {
  Duration within = std::chrono::minutes(1);
};

struct Event {
  Duration at{0};
  std::variant<MigrateEvent, CancelEvent, EvacuateEvent, ChurnEvent, RecallEvent, RebalanceEvent, PlanEvent,
               TryPathEvent, CloseEvent, ReleaseEvent, LostEvent, BackEvent, JoinEvent, LeaveEvent, RecoverEvent,
               ProtectEvent, UnprotectEvent, RulesEvent, StatusEvent, RemoveEvent, RevokeEvent, RotateCaEvent,
               BackupEvent, RestoreEvent, DoctorEvent, TuneEvent, ReplicateEvent, UnreplicateEvent, VerifyEvent,
               DiscardEvent, FailoverEvent, DrillEvent, WarmCacheEvent, ClearCacheEvent, RolloutEvent,
               RolloutActionEvent, SyncEvent, ScrubEvent, CommitEvent, IndexEvent, SwitchoverEvent>
      what;
  std::string name = {}, after = {};
  Duration delay{0};     // from the end of `after`
  std::string via = {};  // the host whose agent gets the request; empty: a suitable one

  template <class Kind>
  const Kind* as() const {
    return std::get_if<Kind>(&what);
  }
};

// Null if the event starts no migrations with these options.
inline const MigrationKeys* migration_keys_of(const Event& event) {
  return std::visit(
      []<class Kind>(const Kind& what) -> const MigrationKeys* {
        if constexpr (std::is_base_of_v<MigrationKeys, Kind>) return &what;
        return nullptr;
      },
      event.what);
}

}  // namespace dwcp::scenarios

namespace dwcp::config {

DWCP_BINDING(scenarios::EventPolicy);

}  // namespace dwcp::config
