// What a few places of a guest's memory tell of all of it, before it has ever moved. Pure.
#pragma once

#include <optional>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"
#include "engine/base/work.hpp"

namespace dwcp::migration {

// How much a running guest writes to its memory, as it was seen in passing: different pages, whole ones.
struct GuestWrites {
  BitRate rate{0};
  BitRate least{0}, most{0};  // nine of ten truths lie between them, as far as a look so short can tell
};

// Of a look that `lasts` so long at places of which each `stands_for` so much memory, and so many have `changed`.
GuestWrites writes_by_sample(double changed, Bytes stands_for, Duration lasts);

// Runs of pages from all over a guest's memory, joined; and the same runs a moment later, as far as they were read.
struct MemorySample {
  static constexpr Bytes run = KiB(16);
  ByteVector before = {}, after = {};

  // How many runs are worth reading of so much memory.
  static unsigned runs_of(Bytes memory);
  // Where a run begins within it. However few are read, the first ones lie evenly.
  static Bytes place_of(unsigned number, Bytes memory);
};

// As shares of the memory.
struct MemoryHolds {
  double blank = 0;                  // holds nothing but zeros
  double shrinks = 1;                // what it becomes when it is compressed
  double off = 1;                    // factor by which that may be off, nine times of ten
  std::optional<double> again = {};  // what pages become that were written since; none: too few were
  double written = 0;                // between the two readings
  unsigned compared = 0;             // runs that were read twice
};

// None: too little was read. Takes about as long as work_for() says.
std::optional<MemoryHolds> holds_of(const MemorySample& sample);
WorkList work_for(const MemorySample& sample);

}  // namespace dwcp::migration
