// The state of an index of a guest's disks.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::lookup {

struct IndexRequest {
  static constexpr std::size_t sample_max = 2048;

  bool build = false;                      // starts a new index, unless one is being built
  std::vector<std::uint64_t> sample = {};  // keys of memory pages
};

// unusable: the guest has no shared disk that the host can read, or lookups are off there.
enum class IndexState : std::uint8_t { unusable, none, building, ready, failed };
std::string_view name_of(IndexState state);

struct IndexStatus {
  IndexState state = IndexState::unusable;
  Bytes indexed{0}, allocated{0};  // of the disks; the first only while it is being built
  std::uint32_t sample_hits = 0;
  std::string problem = {};
  std::optional<double> share = {};  // of the nonzero pages that a source has found in its own index
};

}  // namespace dwcp::lookup
