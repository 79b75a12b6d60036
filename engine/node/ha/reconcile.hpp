// What a host does next about one guest: a pure, level-triggered function of the registry, durable local state, what
// the hypervisors report, and time.
#pragma once

#include "engine/migration/restarting.hpp"
#include "engine/node/ha/census.hpp"

namespace dwcp::node {

struct CrashHistory {
  static constexpr unsigned restarts_max = 5;
  static constexpr std::chrono::minutes forgotten_after{10};

  unsigned restarts = 0;
  platform::WallTime last_restart{};

  unsigned recent(platform::WallTime now) const {
    return std::chrono::abs(now - last_restart) < forgotten_after ? restarts : 0;
  }
  friend bool operator==(const CrashHistory&, const CrashHistory&) = default;
};

// From a census during which neither the guest's registry entry nor its local state changed.
struct Evidence {
  std::vector<RemoteCopy> copies = {};
  std::vector<NodeId> silent = {};  // hosts that may run guests, and are neither reachable nor confirmed dead
  bool owner_answered = false;
  bool absent_everywhere = false;  // every host has answered, and none has a definition
};

struct GuestFacts {
  NodeId self, owner;
  // From the registry.
  bool owner_dead = false;
  bool is_protected = false;
  bool wanted = false;           // it should run
  bool newly_owned = false;      // the owner has not yet recorded it as running
  bool migrated_in = false;      // by dwcp
  bool source_may_undo = false;  // that migration
  bool given_back = false;       // the owner leaves the start to other hosts
  bool abandoned = false;        // it is not wanted, because the owner has given up
  // From this host.
  migration::SurveyedGuest local = {};
  bool in_hand_over = false, migrating = false, host_shutting_down = false;
  CrashHistory crashes = {};
  // From the configuration.
  bool can_fence = false;  // with a program
  bool byzantine = false;  // only an owner may pass a guest on

  platform::WallTime now{};
  Duration unchanged_for{0};  // only ever delays an action, so it may start again from 0
  std::optional<Evidence> evidence = {};
};

struct GuestAction {
  enum class Kind {
    none,
    collect_evidence,  // and call reconcile() again
    record_running,
    record_off,
    start,
    wait_for_hosts,  // `hosts` must answer or be fenced
    abandon,         // until an operator intervenes
    forget,
    power_off,
    quarantine,  // the valid copy is on `hosts`
    adopt,
    cede,  // to `hosts`
  };
  Kind kind = Kind::none;
  std::string reason = {};  // for the operator
  std::vector<NodeId> hosts = {};
};

GuestAction reconcile(const GuestFacts& facts);

}  // namespace dwcp::node
