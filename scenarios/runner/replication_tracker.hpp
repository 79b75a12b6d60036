// Follows the replicated guests of a run, for their checkers and for metrics. `vm` is a key of `vms`.
#pragma once

#include <set>

#include "reports/result.hpp"
#include "scenarios/checkers/points_kept.hpp"
#include "scenarios/checkers/recovered_disks.hpp"

namespace dwcp::scenarios {

class ReplicationTracker {
 public:
  explicit ReplicationTracker(const std::set<std::string>& vms);

  RecoveredDisks& checker() { return checker_; }
  const RecoveredDisks& checker() const { return checker_; }
  PointsKept& points_kept() { return points_kept_; }
  const PointsKept& points_kept() const { return points_kept_; }
  // The scenario replicates the VM at some time.
  bool follows(const std::string& vm) const { return guests_.contains(vm); }
  const std::string& last_host(const std::string& vm) const { return guests_.at(vm).host; }
  // A manual failover is in progress.
  bool is_failing_over(const std::string& vm) const { return follows(vm) && guests_.at(vm).manual; }
  // The host had a recovery point within the RPO when the VM stopped.
  bool has_fresh_replica(const std::string& vm, const std::string& host) const;

  // From the operator. An `rpo` of 0: replication has ended.
  void configured(const std::string& vm, Duration rpo, Duration max_data_loss);
  void set_manual_failover(const std::string& vm, bool in_progress) { guests_.at(vm).manual = in_progress; }

  // From the world.
  void on_guest(const GuestChange& change);
  // `clock_offset`: the Unix time of the host's clock, minus the time since the start of the run.
  void heard(const std::string& vm, const std::string& host, const platform::Record& record, Duration clock_offset);
  void written(const std::string& vm, const std::string& host, Duration time, std::uint64_t digest);
  // Silently, which only a full read can detect.
  void corrupted(const std::string& vm);
  // Unlike after corrupted(), a drill must not boot the wrong disks. `lasting`: it is not just one wrong read.
  void tampered(const std::string& vm, bool lasting);
  void clock_stepped(Duration date_offset);
  // What the host's replica lists, by each point's time.
  void listed(const std::string& vm, const std::string& host, Duration now, const std::set<std::int64_t>& points,
              Duration keep);
  // The host has written a bucket's newest point. Returns whether the guest runs there.
  bool archived(const std::string& vm, const std::string& host, Duration now);
  void flushed(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest);
  // `newest`: no earlier point can have been asked for.
  void promoted(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest, bool newest);
  void drill_booted(const std::string& vm, std::uint64_t digest) { guests_.at(vm).drill = digest; }

  void add_metrics(reports::Result& result, Duration now) const;

 private:
  struct Replicated {
    Duration rpo{0}, max_data_loss{0};
    std::string host, replica;        // the second is empty without a recovery point
    std::optional<Duration> stopped;  // none: it runs
    Duration newest{0}, promoted_point{0};
    Duration clock_offset{0};  // of the replica's host, at the newest point
    std::string promoted_on;   // until it runs
    std::optional<std::uint64_t> drill;
    std::optional<std::uint64_t> applied;  // the digest of the replica's newest point
    std::set<std::string> replaced;        // hosts that the guest has failed over from, and not returned to
    bool manual = false, corrupted = false, tampered = false;
    bool successor_archived = false;  // since the last failover

    Duration lag(Duration now) const { return replica.empty() || stopped ? Duration(0) : now - newest; }
  };

  void drill_ended(const std::string& vm, const std::string& host, const platform::Record& record);
  void raise(const char* metric, Duration value) { metrics_[metric] = std::max(metrics_[metric], to_seconds(value)); }

  RecoveredDisks checker_;
  PointsKept points_kept_;
  std::map<std::string, Replicated> guests_;
  std::map<std::string, double> metrics_;
  Duration lag_max_{0};
  // The extremes of the clocks that were stepped. A point's time is only as exact as their difference.
  Duration clock_behind_{0}, clock_ahead_{0};
};

}  // namespace dwcp::scenarios
