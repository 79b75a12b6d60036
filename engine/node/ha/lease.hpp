// Self-fencing. A host that cannot renew its lease with a quorum powers off its protected guests. Its watchdog is fed
// only while the lease holds or they are all off, so it resets the host if that fails.
#pragma once

#include "engine/node/ha/context.hpp"

namespace dwcp::node {

class Lease {
 public:
  explicit Lease(FailoverContext& context) : ha_(context) {}
  // Before start(). Without this call guests do not depend on a quorum.
  void configure(Duration duration, std::optional<WatchdogConfig> watchdog);
  void start(platform::Scope& scope);

  // Renews the lease now, for the start of a guest. The host does not count as free of protected guests while the
  // result is held. Throws Error if other hosts may take this one for dead.
  Task<std::shared_ptr<void>> permit_start();
  // The agent is stopping. The guests keep running if the cluster learns that the watchdog is disarmed.
  Task<void> release();

  bool watchdog_armed() const { return armed_.has_value(); }
  const std::string& watchdog_error() const { return watchdog_error_; }

 private:
  Task<void> keep_renewing();
  Task<void> hedge_renewals(platform::Scope& scope);
  Task<void> hedge(Task<void> renewal);
  Task<void> renew_through(NodeId host);
  void extend(TimePoint asked);
  Task<void> renew();
  Task<void> refute_doubt();
  Task<bool> power_off_protected();
  bool is_protected(const std::string& guest);
  bool owns_protected();

  Task<void> keep_feeding();
  void feed();
  Task<void> publish_watchdog();
  bool offers_watchdog() { return armed_ && !released_ && owns_protected(); }
  void disarm();

  FailoverContext& ha_;
  std::optional<Duration> duration_;
  TimePoint renewed_at_;
  std::shared_ptr<void> permit_ = std::make_shared<bool>();
  std::optional<WatchdogConfig> watchdog_;
  std::optional<TimePoint> safe_at_;  // the lease was renewed, or all protected guests were off
  std::optional<Duration> armed_;
  bool cannot_disarm_ = false, released_ = false;
  std::string watchdog_error_;
};

}  // namespace dwcp::node
