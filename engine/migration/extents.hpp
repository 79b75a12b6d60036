// Guest memory by length and content class: what modelled guests provide instead of pages in fleet simulations.
#pragma once

#include <optional>
#include <vector>
#include "engine/base/units.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::migration {

class PageSample;

struct MemoryExtent {
  struct Rewritten {
    std::uint64_t page = 0;
    unsigned writes = 0;  // since it was last read, at least 1
  };
  std::uint64_t first_pass_pages = 0;
  std::vector<Rewritten> rewritten;  // in ascending order
  // Of the first pass, the copies of disk blocks: those that are sent, and those that the destination reads.
  std::uint64_t cached_pages = 0, on_disk_pages = 0;

  std::uint64_t pages() const { return first_pass_pages + rewritten.size(); }
};

// Implemented by an OutgoingGuest whose stream contains everything but the pages.
class ExtentSource {
 public:
  virtual ~ExtentSource() = default;
  // With about `content` in non-zero pages. Waits as read_some() does. None: the stream is to be read next.
  virtual Task<std::optional<MemoryExtent>> next_extent(Bytes content) = 0;
  // The class of pages after that many writes; 0: of the first pass. It outlives the migration.
  virtual PageSample& sample(unsigned writes) = 0;
  // The class of MemoryExtent::cached_pages.
  virtual PageSample& cached_sample() { return sample(0); }
  // Extents may have on_disk_pages from now on.
  virtual void allow_lookups() {}
};

// Implemented by a Pipe that can compress filler.
class SampledPipe {
 public:
  virtual ~SampledPipe() = default;
  // What filler represents from now on. Without a sample it is incompressible.
  virtual void set_sample(PageSample& sample) = 0;
};

// Pages of one class within a batch.
struct ExtentPart {
  PageSample* sample = nullptr;
  bool as_delta = false;
  std::uint64_t pages = 0;
};

}  // namespace dwcp::migration
