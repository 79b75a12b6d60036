// The control loop of a transfer: measures, lets the other parts react, and reports progress.
#pragma once

#include "engine/migration/handover/standstill.hpp"
#include "engine/migration/path/path_watch.hpp"
#include "engine/migration/source/outgoing_share.hpp"
#include "engine/migration/source/outgoing_staging.hpp"
#include "engine/migration/source/outgoing_switchover.hpp"

namespace dwcp::migration {

class Monitor {
 public:
  Monitor(Attempt& attempt, Strategy& strategy, LinkShare& share, DataPath& data, Switchover& switchover,
          Stager& stager)
      : attempt_(attempt), strategy_(strategy), share_(share), data_(data), switchover_(switchover), stager_(stager) {}

  // Runs until it is cancelled. Throws if the migration must be aborted.
  Task<void> steer();
  void stop_watching_path() { path_watch_.reset(); }
  void begin_fetching() { fetching_ = true; }

 private:
  Task<void> until_next_look(const Decision& last);
  Task<void> keep_staged(const Decision& decision, const Measurement& now);
  void notice_standstill();
  void notice_missed_writes();
  Phase phase() const;
  void tell_progress(const Decision& decision, const Measurement& now);
  void record_progress(const Decision& decision, const Measurement& now);

  Attempt& attempt_;
  Strategy& strategy_;
  LinkShare& share_;
  DataPath& data_;
  Switchover& switchover_;
  Stager& stager_;
  std::optional<PathWatch> path_watch_;
  std::optional<Standstill> standstill_;
  std::optional<TimePoint> silent_since_;
  std::optional<Bytes> acknowledged_when_missed_;
  bool fetching_ = false;  // post-copy: the destination runs the guest
};

}  // namespace dwcp::migration
