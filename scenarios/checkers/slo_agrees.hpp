// Compares the timelines of `dwcp slo` with what the guests really did.
#pragma once

#include <map>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

struct ReportedPeriod {
  std::string vm, state;
  Duration from{0}, to{0};
  bool presumed = false;
};

class SloAgrees : public Checker {
 public:
  // A host's last 5 s may be lost with it, and guests are sampled each second.
  static constexpr Duration detection_interval = std::chrono::seconds(6);

  std::string_view name() const override { return "slo_agrees"; }
  void on_guest(const GuestChange& change) override;
  // Call this periodically. `observable`: its agent and hypervisor work, and other hosts can copy its history.
  void on_host(const std::string& host, bool observable, Duration now);
  void compare(const std::vector<ReportedPeriod>& periods, Duration now);
  // The longest stretch that was reported wrongly.
  Duration error() const { return error_; }
  // Summed over the guests.
  Duration true_downtime(Duration now) const;

 private:
  struct Truth {
    bool runs = false, runs_observably = false, all_observable = false;
    friend bool operator==(const Truth&, const Truth&) = default;
  };
  struct Guest {
    std::map<std::string, bool> runs_on;
    std::map<Duration, Truth> since;
  };
  void update(Guest& guest, Duration now);
  void compare(const ReportedPeriod& period, Duration now);

  std::map<std::string, Guest> guests_;
  std::map<std::string, bool> observable_;
  Duration error_{0};
};

}  // namespace dwcp::scenarios
