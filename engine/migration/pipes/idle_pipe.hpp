// A Pipe whose writer produces repetitive protocol traffic while it has no data to send.
#pragma once

#include "engine/migration/hypervisor.hpp"

namespace dwcp::migration {

class IdlePipe {
 public:
  virtual ~IdlePipe() = default;
  // The peer has read everything that was written, or the session has ended.
  virtual bool is_drained() const = 0;
  // As Pipe::give(), but compresses at any rate, and does not influence the codec of other writes.
  virtual Task<void> give_repetitive(Slice bytes) = 0;
};

}  // namespace dwcp::migration
