// What a Pipe that may compress tells its writer.
#pragma once

#include "engine/base/units.hpp"

namespace dwcp::migration {

// The path rate that one core keeps up with: half of what it compresses, since guests and the transport need it, too.
constexpr BitRate compressed_per_core(1'500'000'000);

class Compressing {
 public:
  virtual ~Compressing() = default;
  // While it does, the rate at which it takes bytes follows their contents, and is not the path's.
  virtual bool compresses() const = 0;
};

}  // namespace dwcp::migration
