// What the content cache reports.
#pragma once

#include <map>
#include <string>

#include "engine/base/units.hpp"

namespace dwcp::cache {

constexpr Bytes capacity_min = MiB(16), capacity_max = GiB(256);

struct Usage {
  Bytes capacity{0};  // 0: the cache is off
  Bytes stored{0}, memory{0};
  std::map<std::string, Bytes> domains = {};
  // Since the agent started. Blocks of zeros are not counted.
  Bytes hits{0}, misses{0}, damaged{0}, evicted{0};
  std::string problem = {};  // the last storage error, until a write succeeds
};

struct Warming {
  std::uint64_t id = 0;  // random
  std::string image = {}, domain = {};
  Bytes size{0}, read{0}, added{0};
  bool running = true;
  std::string error = {};
};

}  // namespace dwcp::cache
