// Predicts how long each method takes to copy a guest's memory: as long as the busiest of link, CPUs and storage. Pure.
#pragma once

#include "engine/base/units.hpp"

namespace dwcp::migration {

// For pass-through, more would take too much from the guests.
constexpr unsigned compressing_cores_max = 4;
// One guest's pages are planned in order, so further cores serve only further guests.
constexpr unsigned encoding_cores_max = 2;

struct CopyConditions {
  BitRate link{0};
  unsigned idle_cores = 1;     // of the source, >= 1
  std::size_t migrations = 1;  // that share them, >= 1
  double on_disk = 0;          // the share of nonzero pages that lookups find
};

// Per GiB of nonzero memory.
struct CopyTimes {
  Duration encoded{0}, with_lookups{0}, pass_through{0};

  // Lookups stop by themselves where they do not pay.
  bool encoding_wins() const { return std::min(encoded, with_lookups) <= pass_through; }
};

CopyTimes predict_copy_times(const CopyConditions& conditions);

}  // namespace dwcp::migration
