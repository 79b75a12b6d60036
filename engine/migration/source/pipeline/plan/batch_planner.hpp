// The sender's encoder: plans batches in order, and repairs what the destination could not decode.
#pragma once

#include <deque>
#include <functional>
#include "engine/hde/encoder.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/source/pipeline/read/page_collector.hpp"

namespace dwcp::migration {

struct PlannedBatch {
  hde::BatchId id{0};
  Bytes in_full{0}, searched{0}, matched{0};            // as in hde::Plan
  std::function<hde::Encoded(hde::Codec)> encode = {};  // called once, on any thread
  PageSample* sample = nullptr;                         // of extents, for codec trials
};

class BatchPlanner {
 public:
  BatchPlanner(const EncodingConfig& config, Bytes batch_max, hde::KeptWindow window);

  // These two may be called while plan() runs on another thread. They take effect in update().
  void acknowledge(hde::BatchId batch) { acknowledged_.push_back(batch); }
  void report_missing(const hde::PageVersion& page) { missing_.push_back(page); }
  // Throws Error(missing_base) if a missing page is no longer held.
  void update();

  PlannedBatch plan(const Batch& batch, bool windowed);
  bool has_repair() const { return !repairs_.empty(); }
  PlannedBatch take_repair();
  hde::Encoder& encoder() { return encoder_; }

 private:
  const Bytes memory_;
  hde::Encoder encoder_;
  std::vector<hde::BatchId> acknowledged_;
  std::vector<hde::PageVersion> missing_;
  std::deque<hde::Plan> repairs_;
};

}  // namespace dwcp::migration
