// Counts passes over dirty memory. With auto-converge, QEMU also synchronises its dirty bitmap every five seconds
// within a long pass, and reports each of those as an iteration. Pure.
#pragma once

#include <algorithm>
#include "engine/migration/hypervisor.hpp"

namespace dwcp::migration {

class PassCounter {
 public:
  void observe(const OutgoingStatus& status, TimePoint now) {
    // Free page hinting can shorten a pass.
    pass_end_ = std::min(pass_end_, status.sent + status.remaining);
    if (status.rounds <= syncs_) return;
    if (syncs_ > 1 && now - synced_ >= periodic_after && status.sent > Bytes(0) && status.sent < pass_end_)
      periodic_ += status.rounds - syncs_;
    else
      pass_end_ = status.sent + status.remaining;
    syncs_ = status.rounds;
    synced_ = now;
  }
  unsigned of(const OutgoingStatus& status) const { return status.rounds - std::min(status.rounds, periodic_); }

 private:
  static constexpr Duration periodic_after = std::chrono::seconds(2);  // five, less the delay of the statistics

  unsigned syncs_ = 0, periodic_ = 0;
  TimePoint synced_{};
  Bytes pass_end_{0};  // OutgoingStatus::sent at the end of this pass
};

}  // namespace dwcp::migration
