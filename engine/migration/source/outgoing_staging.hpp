// Keeps a staged migration current until its switchover is due.
#pragma once

#include "engine/migration/source/convergence/stage_pacer.hpp"
#include "engine/migration/source/outgoing_data.hpp"

namespace dwcp::migration {

class Stager {
 public:
  Stager(Attempt& attempt, DataPath& data) : attempt_(attempt), data_(data) {}

  // These two throw if the attempt cannot stay staged.
  void check_destination();
  void check_guest();
  // Called at each look while Attempt::staged. Clears that when the destination has accepted the switchover, and
  // the last drain is over.
  Task<void> look(const Decision& decision, const Measurement& now);
  // The destination's Accept of the switchover. False if none was expected.
  bool take_acceptance() { return is_asked_ && !std::exchange(is_accepted_, true); }
  // For a guest that has sent too little to measure the path; 0 if it was never staged.
  BitRate link() const { return link_; }
  bool is_past_first_pass() const { return attempt_.staged && first_pass_ > Duration(0); }
  // Replaces what is left now by what a switchover would find.
  void describe(const Decision& decision, Progress& progress) const;
  Duration look_interval() const;
  Interruption interruption(const Failure& failure) const;

 private:
  bool is_due() const { return attempt_.request.policy.staging->is_due(attempt_.agent->platform.now()); }
  [[noreturn]] void interrupt(Interruption why, const std::string& reason);
  Task<void> send_schedule();
  void end_first_pass();
  bool take_turn(TimePoint now);
  bool may_switch_over(TimePoint now);
  bool destination_answers() const;
  void prepare_switchover(const Measurement& now, bool is_drained);
  void tell_of_change();

  Attempt& attempt_;
  DataPath& data_;
  StagePacer pacer_;
  StagingState told_ = StagingState::catching_up;
  Interruption interruption_ = Interruption::none;
  Duration first_pass_{0};
  BitRate link_{0};
  TimePoint keepalive_due_{};
  std::optional<TimePoint> ordered_, last_drain_began_;
  bool disks_lag_ = false;
  bool is_announced_ = false, is_asked_ = false, is_accepted_ = false;
  bool awaits_drain_ = false;
  bool is_held_up_ = false;  // the switchover is due, and the destination is silent
};

}  // namespace dwcp::migration
