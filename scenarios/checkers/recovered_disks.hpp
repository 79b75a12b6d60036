// Recovered disks equal the source's at one instant, which is no earlier than reported.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class RecoveredDisks final : public Checker {
 public:
  struct Recovery {
    std::string vm, what;                          // "the failover to b"
    std::uint64_t digest = 0;                      // of all disks
    Duration reported{0};                          // the time of the recovery point
    Duration as_of{0};                             // when the source stopped, or the drill began
    Duration max_data_loss{0};                     // 0: no limit
    std::optional<std::uint64_t> not_before = {};  // the digest of an intact point that was available instead
  };

  std::string_view name() const override { return "recovered_disks"; }
  // The guest's disks have this digest from `time` on.
  void on_write(const std::string& vm, Duration time, std::uint64_t digest) { states_[vm].push_back({time, digest}); }
  // A copy that a failover has replaced has written these.
  void on_stale_write(const std::string& vm, std::uint64_t digest) { stale_states_[vm].insert(digest); }
  // Returns the time from the first missing write until `as_of`; none if the disks are inconsistent.
  std::optional<Duration> on_recovery(Duration now, const Recovery& recovery);
  void on_broken_point(Duration now, const std::string& defect) {
    violated(now, "a bucket lists a recovery point that does not restore: " + defect);
  }

 private:
  struct DiskState {
    Duration from;
    std::uint64_t digest;
  };
  std::map<std::string, std::vector<DiskState>> states_;
  std::map<std::string, std::set<std::uint64_t>> stale_states_;
};

}  // namespace dwcp::scenarios
