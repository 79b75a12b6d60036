// Who is right when one of the two hosts of a hand-over never comes back: a cluster that decides by majority. Two hosts
// without one settle it between their journals, and wait for each other (docs/migration-protocol.md).
//
// All calls are made on the control executor, and may be cancelled: then, and when they throw Error(timed_out) or
// Error(unreachable), it is not known whether they counted. Each may be made again, and counts once.
#pragma once

#include <optional>
#include <string>

#include "engine/base/units.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::migration {

enum class Verdict { handed_over, called_off };

// One hand-over.
struct Move {
  std::string guest;  // its UUID; of a hypervisor that gives none its name
  VmId vm;
  Epoch epoch;
  NodeId from, to;
  friend bool operator==(const Move&, const Move&) = default;
};

class Arbiter {
 public:
  virtual ~Arbiter() = default;

  // ---- between two hosts that both ask it
  // The highest epoch that was ever meant for the guest; 0: none.
  virtual Task<Epoch> highest(std::string guest) = 0;
  // Before anything moves. A guest that nobody has is `from`'s. Throws Error(ownership_conflict) when another host has
  // it, or the epoch is not above every one before.
  virtual Task<void> intend(Move move) = 0;
  // The first call that is decided counts, of whichever side: everybody gets its verdict, for ever. What was never
  // intended is called off by this, whatever is wanted. `source`: it is `from` that asks. Throws
  // Error(ownership_conflict) when the verdict leaves the guest with who asks, and another host has it since.
  virtual Task<Verdict> settle(Move move, bool source, Verdict wanted) = 0;
  // What has been settled already. Nothing: as far as is known, nothing; that binds nobody. An arbiter that cannot say
  // makes a destination wait longer whose source vanished just before it asked.
  virtual Task<std::optional<Verdict>> settled(Move /*move*/, bool /*source*/) { co_return std::nullopt; }
  // It was handed over, and `from` is to have it again, since `to` cannot run it, or is confirmed dead. Throws
  // Error(ownership_conflict) when another host has it by now: then it is that one's.
  virtual Task<void> take_back(Move move) = 0;

  // ---- with a host that does not ask it
  // `from` gives the guest away. Nobody has it, as far as the cluster knows, until somebody claims it.
  virtual Task<void> forget(Move move) = 0;
  // `to` has the guest under this epoch. Throws Error(ownership_conflict) when another host has it.
  virtual Task<void> claim(Move move) = 0;

  // ---- as far as is known here, without asking anybody
  // Confirmed: nothing runs there, and when the host comes back it lets no guest run that it had before.
  virtual bool is_dead(const NodeId& host) const = 0;
  // Whether a majority can be reached. No guest is stopped for a decision that cannot be made.
  virtual bool can_decide() const { return true; }
  // Likewise, where not all guests are decided about by the same hosts.
  virtual bool can_decide_about(const std::string& /*guest*/) const { return can_decide(); }
  // Whether `host` is known to use this arbiter, too. No migration to it may then bypass the arbiter.
  virtual bool is_member(const NodeId& /*host*/) const { return false; }
};

}  // namespace dwcp::migration
