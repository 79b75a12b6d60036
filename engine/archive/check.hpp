// Checks many points of one archive, and downloads what they share only once.
#pragma once

#include <map>
#include <set>

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

// Its tasks throw Error(checksum_mismatch) with a point's first defect.
class PointChecker {
 public:
  // The references outlive this object.
  PointChecker(const Repository& repository, Bytes& downloaded) : repository_(repository), downloaded_(downloaded) {}

  // Authenticates every chunk.
  Task<void> check_data(const Point& point);
  // The next check_data() leaves out what its point shares with this one.
  void skip_data_of(const Point& point);
  // Only checks that each pack exists, and is not truncated.
  Task<void> check_packs(const Point& point);

 private:
  Task<void> check_segment(BlobRef ref, BlobRef& intact);

  const Repository& repository_;
  Bytes& downloaded_;
  std::map<std::string, std::vector<BlobRef>> intact_segments_;  // by disk: the last one at each place that passed
  std::set<PackId> intact_packs_;
};

}  // namespace dwcp::archive
