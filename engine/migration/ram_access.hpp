// Reading a leaving guest's memory without its migration stream.
#pragma once

#include <functional>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"

namespace dwcp::migration {

// Fills `into` from `offset` of the stream's first RAM block. One call at a time, on any thread. Throws Error.
using RamReader = std::function<void(std::uint64_t offset, MutableByteSpan into)>;

// An OutgoingGuest may implement this.
class RamAccess {
 public:
  virtual ~RamAccess() = default;
  // `memory` is the guest's size. Empty unless the stream follows soon, and its first round has every page.
  virtual RamReader ram_reader(Bytes memory) = 0;
};

}  // namespace dwcp::migration
