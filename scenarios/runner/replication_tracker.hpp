// Follows the replicated guests of a run, for the checker recovered_disks and for metrics. `vm` is a key of `vms`.
#pragma once

#include <set>

#include "reports/result.hpp"
#include "scenarios/checkers/recovered_disks.hpp"

namespace dwcp::scenarios {

class ReplicationTracker {
 public:
  explicit ReplicationTracker(const std::set<std::string>& vms);

  RecoveredDisks& checker() { return checker_; }
  const RecoveredDisks& checker() const { return checker_; }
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
  void corrupted(const std::string& vm);
  void flushed(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest);
  void promoted(const std::string& vm, const std::string& host, Duration now, std::uint64_t digest);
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
    bool manual = false, corrupted = false;

    Duration lag(Duration now) const { return replica.empty() || stopped ? Duration(0) : now - newest; }
  };

  void drill_ended(const std::string& vm, const std::string& host, const platform::Record& record);
  void raise(const char* metric, Duration value) { metrics_[metric] = std::max(metrics_[metric], to_seconds(value)); }

  RecoveredDisks checker_;
  std::map<std::string, Replicated> guests_;
  std::map<std::string, double> metrics_;
  Duration lag_max_{0};
};

}  // namespace dwcp::scenarios
