// What failover must know before this host reaches a quorum. It is kept in the state file "failover":
//
//   watchdog armed u8, lease not renewed since u64 (0: it is current), then for each protected guest of the cluster:
//   UUID text, restarts u8, last restart u64. Times are seconds since 1970.
#pragma once

#include "engine/node/ha/reconcile.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::node {

struct FailoverState {
  bool watchdog_armed = false;
  std::optional<platform::WallTime> unrenewed_since;
  std::map<std::string, CrashHistory, std::less<>> protected_guests;
  friend bool operator==(const FailoverState&, const FailoverState&) = default;
};

class LocalState {
 public:
  explicit LocalState(platform::Platform& platform) : platform_(platform), changed_(platform, platform.control()) {}

  // A damaged file is reported, and rebuilt from the registry.
  Task<void> load();
  // Writes changes until it is cancelled. Nothing waits for it: a slow disk must not delay the lease.
  Task<void> run();

  const FailoverState& get() const { return state_; }
  FailoverState& edit() {
    changed_.notify_all();
    return state_;
  }

 private:
  platform::Platform& platform_;
  FailoverState state_, stored_;
  platform::Event changed_;
};

}  // namespace dwcp::node
