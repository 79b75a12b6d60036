// Limits how often one error is logged.
#pragma once

#include <map>
#include <optional>

#include "engine/platform/record.hpp"

namespace dwcp::cli {

class LogLimit {
 public:
  static constexpr unsigned burst = 3;  // equal lines in each window
  static constexpr Duration window = std::chrono::minutes(1);

  // None: the record is dropped. Otherwise the number of equal ones that were dropped before it.
  std::optional<std::uint64_t> admit(const platform::Record& record);

 private:
  struct Count {
    TimePoint since;
    std::uint64_t seen = 0;
  };
  std::map<std::string, Count> counts_;
};

}  // namespace dwcp::cli
