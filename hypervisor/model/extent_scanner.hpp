// Reads a guest's dirty bitmap as extents, for one migration.
#pragma once

#include "engine/migration/extents.hpp"
#include "hypervisor/model/guest.hpp"

namespace dwcp::model {

class ExtentScanner {
 public:
  // `guest` outlives it, and counts as running since time 0.
  ExtentScanner(Guest& guest, TimePoint now) : guest_(guest), uptime_(now.time_since_epoch()) {}

  // Makes the next pages clean, about `content` of non-zero ones. Precondition: some are dirty.
  migration::MemoryExtent take(Bytes content);
  // The first pass has reached this frame.
  Frame first_pass_end() const { return first_pass_; }
  migration::PageSample& sample(unsigned writes);
  migration::PageSample& cached_sample() const;
  // The destination finds the pages that are copies of disk blocks.
  void look_up() { looks_up_ = true; }

 private:
  Guest& guest_;
  const Duration uptime_;
  Frame first_pass_{0}, scan_{0};
  bool looks_up_ = false;
  std::array<migration::PageSample*, 129> samples_{};  // more writes change nothing
};

}  // namespace dwcp::model
