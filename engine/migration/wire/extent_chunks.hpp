// A batch of extents as a chunk: the destination's CPU work, then filler up to the encoded size.
#pragma once

#include "engine/migration/source/pipeline/plan/batch_planner.hpp"

namespace dwcp::migration {

PlannedBatch plan_extents(const Batch& batch, bool windowed);

struct ExtentWork {
  WorkList unpack, apply;
};
// Throws Error(protocol_error).
ExtentWork parse_extent_chunk(ByteSpan chunk);

// A segment of filler represents several compressed segments. The simulator runs equal parts of a job in parallel.
WorkList in_segments(Work work);

}  // namespace dwcp::migration
