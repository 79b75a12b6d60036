// Reads one recovery point. Every byte is authenticated before it is written.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

struct RestoreProgress {
  Bytes done{0}, total{0};  // of the disks
  Bytes downloaded{0};
  std::string warning = {};
};

// Runs `use` while the point is safe from pruning. With read-only credentials it is not, and `progress` says so.
using PointUser = std::function<Task<void>(const Point&)>;
Task<void> with_point(const Repository& repository, Sequence sequence, RestoreProgress& progress, PointUser use);

// Makes `images` hold the point, whatever they hold now. Chunks that are already right are not downloaded, so an
// interrupted restore resumes. Without images it only verifies the point.
Task<void> restore(const Repository& repository, const Point& point, replication::Images* images,
                   RestoreProgress& progress);

}  // namespace dwcp::archive
