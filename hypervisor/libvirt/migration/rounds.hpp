// How much a guest that is stopped now has still to send. What QEMU calls remaining is the rest of the round under way:
// what the guest has written since that began is counted only when it ends (ram_bytes_remaining() and
// migration_bitmap_sync() in its migration/ram.c). Pure.
#pragma once

#include <algorithm>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

// A further round takes about as long as the downtime that it saves, so the first rounds aim at a fraction of the
// limit. A limit of seconds asks for an early end instead.
constexpr unsigned low_aim_divisor = 8;
inline bool aims_low(Duration limit, unsigned round) {
  constexpr unsigned ambitious_rounds = 3;
  return round <= ambitious_rounds && limit < std::chrono::seconds(1);
}

// The downtime limit to give QEMU, which pauses the guest as soon as the rest fits.
inline Duration downtime_aim(Duration limit, unsigned round) {
  return aims_low(limit, round) ? limit / low_aim_divisor : limit;
}

class Rounds {
 public:
  // A look at the migration: `sent` is all memory that went into the stream so far.
  void see(unsigned round, Bytes sent, Bytes remaining, TimePoint now) {
    // It grows only when a round begins, by what was written during the one before.
    const Bytes marked = std::max(marked_, sent + remaining);
    if (round > round_) {
      const TimePoint began = round_ == 0 ? now : seen_ + (now - seen_) / 2;
      size_ = (marked - marked_) / (round - round_);
      if (round_ > 0) writes_ = rate_of(marked - marked_, began - began_);
      round_ = round;
      marked_ = marked;
      began_ = began;
    }
    remaining_ = remaining;
    seen_ = now;
  }

  // A guest writes its hottest pages soonest, so that a round may find as many as the one before however short it is.
  // Of the first round that is all memory: nobody knows yet what the guest writes.
  Bytes left_at(TimePoint now) const { return std::max(size_, remaining_ + bytes_in(now - began_, writes_)); }

 private:
  unsigned round_ = 0;
  TimePoint began_{}, seen_{};
  Bytes marked_{0};  // as dirty, until this round began
  Bytes size_{0}, remaining_{0};
  BitRate writes_{0};  // different pages, during the round before
};

}  // namespace dwcp::libvirt
