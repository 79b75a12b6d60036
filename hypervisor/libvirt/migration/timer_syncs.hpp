// Detects bitmap syncs that can hide an emulated guest's writes. Pure.
//
// QEMU resets the emulator's TLB only if a sync finds a dirty page that was not already waiting to be sent. After any
// other sync, writes through cached entries go unrecorded. Auto-converge's timer causes such syncs, because it does not
// wait for the end of a round. See docs/lab.md, "Lost writes under TCG".
#pragma once

#include <algorithm>
#include <optional>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

class TimerSyncs {
 public:
  struct Sample {
    TimePoint asked, answered;
    unsigned syncs = 0;
    Bytes marked{0};  // sent and remaining memory, which grows only by what a sync finds
  };

  // multifd counts a page as sent only once its packet is full.
  explicit TimerSyncs(bool is_multifd) : margin_(KiB(128) + (is_multifd ? KiB(512) : Bytes(0))) {}

  // Of a guest that has not been paused for the switchover.
  void see(const Sample& sample) {
    if (last_ && sample.syncs > last_->syncs) {
      const bool is_single = sample.syncs == last_->syncs + 1;
      const bool found_pages = is_single && sample.marked > marked_ + margin_;
      if (sample.syncs > 2 && timer_may_have_fired(sample.answered) && !found_pages) is_suspect_ = true;
      synced_after_ = last_->asked;
      marked_ = Bytes(0);
    }
    if (!last_ || sample.syncs < 2) synced_after_ = sample.asked;  // the timer spares the first round
    marked_ = std::max(marked_, sample.marked);
    last_ = sample;
  }

  // `stopped`: when the guest was paused for the switchover, if it has been.
  bool may_hide_writes(std::optional<TimePoint> stopped = {}) const {
    const bool ended_unseen = stopped && last_ && *stopped - last_->answered > unseen_max;
    return is_suspect_ || (ended_unseen && timer_may_have_fired(*stopped));
  }

 private:
  static constexpr Duration timer_period = std::chrono::seconds(5), unseen_max = std::chrono::seconds(1);

  // It syncs only after a whole period without a sync.
  bool timer_may_have_fired(TimePoint now) const { return now - synced_after_ >= timer_period; }

  const Bytes margin_;  // also covers a few pages of other RAM blocks, which say nothing about the main one
  std::optional<Sample> last_;
  TimePoint synced_after_{};  // the last sync, or the end of the first round, was no earlier
  Bytes marked_{0};           // since that sync; the counters are read one by one, so a sample can only be too low
  bool is_suspect_ = false;
};

}  // namespace dwcp::libvirt
