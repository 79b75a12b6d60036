// Carries filler (engine/platform/filler.hpp) through a data stream without copying or encrypting it.
#pragma once

#include "engine/amst/transport.hpp"

namespace dwcp::amst {

// Implemented by transports over TCP.
class OverStream {
 public:
  virtual ~OverStream() = default;
  virtual platform::Stream& stream() = 0;
};

// Both ends must wrap the connection at the same position. The reader's memory stays untouched where filler was
// written. The last write before a pause must end with real bytes, as frames do. `inner` must be an OverStream.
std::shared_ptr<Transport> with_filler(std::shared_ptr<Transport> inner);

}  // namespace dwcp::amst
