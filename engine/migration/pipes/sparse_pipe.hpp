// A Pipe whose writer can report that it sends only a small part of what it processes.
#pragma once

namespace dwcp::migration {

class SparsePipe {
 public:
  virtual ~SparsePipe() = default;
  // Such a writer never fills the path, so the measured rate is that of short bursts and cannot choose the codec.
  virtual void compress_at_any_rate() = 0;
};

}  // namespace dwcp::migration
