// Applies the user's policy: when to throttle and pause the guest, when to escalate, and how long a pause may last.
#pragma once

#include "engine/migration/source/convergence/disk_lag.hpp"
#include "engine/migration/source/outgoing_data.hpp"
#include "engine/migration/source/outgoing_verdict.hpp"

namespace dwcp::migration {

class Switchover {
 public:
  Switchover(Attempt& attempt, DataPath& data, ClusterVote& vote) : attempt_(attempt), data_(data), vote_(vote) {}

  void begin();
  void end_staging() { convergence_->set_policy(policy_in_force()); }
  Decision judge(const Measurement& now);
  Task<void> keep_time(const Decision& decision);
  Task<void> act(const Decision& decision);
  void watch_disks(const Decision& decision, const Measurement& now, bool connected);
  bool disks_go_first(const Decision& decision, const Measurement& now);
  void set_downtime(Duration limit);
  void demand_post_copy() { post_copy_demanded_ = true; }
  // Post-copy begins a few seconds later, and only if pre-copy has not completed by then.
  void prefer_pre_copy() { prefers_pre_copy_ = true; }

  void notice_stop();
  // Throws if the pause lasts too long.
  Task<void> wait_until_prepared();
  bool overran() const { return overran_; }

 private:
  Policy policy_in_force() const;
  bool post_copy_on_timeout() const;
  void give_up_waiting(const Decision& decision);
  Duration downtime_if_stopped(const Decision& decision) const;
  void accept_downtime(Duration forecast);
  void note_excess(const Decision& decision);
  Duration uncounted_pause() const;
  [[noreturn]] void abandon();

  Attempt& attempt_;
  DataPath& data_;
  ClusterVote& vote_;
  std::optional<Convergence> convergence_;
  DiskLag disk_lag_;
  Bytes held_limit_{0};  // the switchover limit that applies once there is a quorum
  Duration fixed_{0}, pause_limit_{0};
  Duration excess_{0};          // Decision::downtime_excess
  Duration slow_stop_{0};       // how long pausing the guest took, if that alone exceeded the downtime limit
  TimePoint in_first_round_{};  // when it was last seen there
  TimePoint last_transfer_{};   // when data was last in flight
  TimePoint last_delivery_{};   // the same, on a path that was up
  bool timed_out_ = false, told_of_disks_ = false, overran_ = false;
  bool post_copy_demanded_ = false, switched_ = false, prefers_pre_copy_ = false;
};

}  // namespace dwcp::migration
