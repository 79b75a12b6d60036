// The content caches' metrics, from the agents' records.
#pragma once

#include "engine/platform/record.hpp"
#include "reports/result.hpp"

namespace dwcp::scenarios {

class CacheTotals {
 public:
  void heard(const platform::Record& record) {
    if (!record.name.starts_with("cache.")) return;
    for (const platform::Field& field : record.fields) {
      const auto* bytes = std::get_if<std::uint64_t>(&field.value);
      if (bytes == nullptr) continue;
      if (field.key == "hit_bytes") hits_ += *bytes;
      if (field.key == "miss_bytes") misses_ += *bytes;
      if (field.key == "damaged_bytes") damaged_ += *bytes;
    }
  }
  // Nothing if no transfer has used a cache.
  void add_metrics(reports::Result& result) const {
    if (hits_ + misses_ == 0) return;
    result.metrics["cache.hit_ratio"] = static_cast<double>(hits_) / static_cast<double>(hits_ + misses_);
    result.metrics["cache.damaged_bytes"] = static_cast<double>(damaged_);
  }

 private:
  std::uint64_t hits_ = 0, misses_ = 0, damaged_ = 0;
};

}  // namespace dwcp::scenarios
