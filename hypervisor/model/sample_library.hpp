// The content classes of modelled guests in fleet simulations. Guests with similar memory share their samples.
#pragma once

#include <map>
#include "engine/migration/page_sample.hpp"
#include "hypervisor/model/blueprint.hpp"

namespace dwcp::model {

class SampleLibrary {
 public:
  // Pages of a guest that has run for `uptime`: all of them if `writes` is 0, else those written that often since.
  migration::PageSample& find(const Blueprint& guest, Duration uptime, unsigned writes);
  // Its copies of disk blocks, which find() leaves out.
  migration::PageSample& find_cached(const Blueprint& guest);

 private:
  std::optional<migration::PageSample> cached_;
  // The image's address, and the numbers that determine the contents.
  std::map<std::pair<const void*, std::vector<double>>, migration::PageSample> samples_;
};

}  // namespace dwcp::model
