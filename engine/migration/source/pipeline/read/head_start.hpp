// Uses the link while the destination's hypervisor starts: reads the beginning of the guest's RAM directly, and sends
// the pages that are on no disk. The destination holds them until the stream's prefix arrives.
//
// The stream remains the authority. One of its pages is dropped only if the same bytes were sent to the same address.
#pragma once

#include "engine/migration/ram_access.hpp"
#include "engine/migration/source/pipeline/plan/plan_stage.hpp"

namespace dwcp::migration {

class HeadStart {
 public:
  HeadStart(StageContext& context, const LookupQueue& lookups, PlanStage& next)
      : context_(context), lookups_(lookups), next_(next) {}

  // Returns at stop(), or earlier. `version` is below those of the stream. A failed read is recorded.
  Task<void> run(RamReader read, Bytes memory, Version version);
  // The stream has begun.
  void stop() { is_stopped_ = true; }
  // Takes every batch of the stream, in order.
  void drop_sent_pages(Batch& batch);

  // Nothing will be acknowledged, so the stream must be read regardless of what is in flight.
  bool needs_prefix() const { return sent_ > Bytes(0) && !has_seen_pages_; }
  Bytes sent() const { return sent_; }
  const std::string& obstacle() const { return obstacle_; }

 private:
  Task<Batch> read_misses(RamReader read, std::uint64_t offset, Version version);
  Task<void> send_misses(RamReader read, Bytes memory, Version version);
  bool has_room() const;
  Bytes step() const;

  StageContext& context_;
  const LookupQueue& lookups_;
  PlanStage& next_;
  std::map<hde::PageKey, Slice> unconfirmed_;  // sent, and not yet seen in the stream
  Bytes sent_{0};
  std::string obstacle_;
  bool is_stopped_ = false, has_seen_pages_ = false;
};

}  // namespace dwcp::migration
