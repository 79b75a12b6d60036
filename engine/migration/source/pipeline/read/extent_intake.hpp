// Cuts extents into batches, as PageCollector does with pages, and decides which pages travel as deltas. Pure.
#pragma once

#include <unordered_map>
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/source/pipeline/read/page_collector.hpp"

namespace dwcp::migration {

class ExtentIntake {
 public:
  ExtentIntake(ExtentSource& source, const EncodingConfig& config, Bytes batch_max)
      : source_(source), config_(config), batch_max_(batch_max) {}

  ExtentSource& source() { return source_; }
  // Within EncodingConfig::memory.
  bool has_room() const { return content_in_flight_ < config_.memory; }
  void add(const MemoryExtent& extent);
  // `last`: hot pages wait no longer.
  std::vector<Batch> take_batches(bool last);
  void acknowledge(hde::BatchId batch) { content_in_flight_ -= in_flight_.extract(batch).mapped(); }

  unsigned turns() const { return turns_; }
  HotPages& hot() { return hot_; }

 private:
  struct History {
    hde::BatchId batch{0};  // of its last version; 0: the first pass
    unsigned writes = 0;    // since then
  };
  void add_rewritten(History& page);
  void add_part(PageSample& sample, bool as_delta, std::uint64_t pages);
  void close_batch();

  ExtentSource& source_;
  const EncodingConfig config_;
  const Bytes batch_max_;
  HotPages hot_;
  std::unordered_map<std::uint64_t, History> rewritten_;
  std::map<hde::BatchId, Bytes> in_flight_;  // content
  Bytes content_in_flight_{0}, first_pass_content_{0};
  double cache_hits_ = 0;  // the fraction that is not used yet
  Batch open_{.input = {}, .pages = {}, .id = hde::BatchId(1)};
  std::vector<Batch> closed_;
  std::uint64_t last_page_ = ~std::uint64_t{0};
  unsigned turns_ = 0;
};

}  // namespace dwcp::migration
