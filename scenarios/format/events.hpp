// What a scenario asks of the engine.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "config/fraction.hpp"
#include "engine/base/units.hpp"
#include "engine/migration/policy.hpp"

namespace dwcp::scenarios {

using config::Fraction;

struct MigrateEvent {
  std::string vm, to;
  migration::Policy policy;
  bool post_copy = false, copy_disks = false;
  std::optional<bool> carry = {};  // its hypervisors' own streams, or encode its memory; left out: by the path
};
struct CancelEvent {
  std::string vm;
};
// Every VM of a host, or of all hosts of a site or a rack, to others.
struct EvacuateEvent {
  std::string host;             // empty: `site` or `rack` is meant
  std::vector<std::string> to;  // empty: to all others that they reach
  unsigned at_once = 4;
  migration::Policy policy;
  std::string site;
  std::optional<Duration> by;        // the last VM is to have left, since the beginning
  std::vector<std::string> emptied;  // all hosts that the event empties, once the scenario is read; none takes a VM
  bool copy_disks = false;
  std::string rack = {};
};
// Rules that are broken are kept again, and full hosts give VMs to emptier ones.
struct RebalanceEvent {
  unsigned at_once = 4;
  migration::Policy policy;
  bool copy_disks = false;
};
// A VM moves to another host again and again, both drawn from the seed.
struct ChurnEvent {
  Duration every{0}, until{0};
  std::vector<std::string> vms;  // empty: any
  migration::Policy policy;
  bool copy_disks = false;
  Fraction post_copy{0};  // of the moves
  Fraction carry{0};      // of the others
};
// A VM goes back to the host where it was at the beginning, wherever it is by now.
struct RecallEvent {
  std::string vm;
  migration::Policy policy;
  bool copy_disks = false;
};
// Moves that were planned before, wave by wave: each begins when those of the wave before are over.
struct PlanEvent {
  struct Move {
    std::string vm, to;
    unsigned wave = 1;
  };
  std::vector<Move> moves;
  unsigned at_once = 4;  // from one host
  std::optional<Duration> by;
  migration::Policy policy;
  bool copy_disks = false;
};
// A host finds out what its path to another carries, for its forecasts.
struct TryPathEvent {
  std::string from, to;
};
struct Event {
  Duration at{0};
  std::variant<MigrateEvent, CancelEvent, EvacuateEvent, ChurnEvent, RecallEvent, RebalanceEvent, PlanEvent,
               TryPathEvent>
      what;

  template <class Kind>
  const Kind* as() const {
    return std::get_if<Kind>(&what);
  }
};

}  // namespace dwcp::scenarios
