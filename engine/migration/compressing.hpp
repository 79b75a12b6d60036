// What a Pipe that may compress tells its writer.
#pragma once

namespace dwcp::migration {

class Compressing {
 public:
  virtual ~Compressing() = default;
  // While it does, the rate at which it takes bytes follows their contents, and is not the path's.
  virtual bool compresses() const = 0;
};

}  // namespace dwcp::migration
