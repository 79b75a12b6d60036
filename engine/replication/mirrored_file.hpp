// A state file (engine/platform/state_file.hpp) with a second copy. The original counts whenever it can be read,
// because older agents write only that.
#pragma once

#include "engine/platform/platform.hpp"

namespace dwcp::replication {

// It must outlive its tasks, which do not overlap.
class MirroredFile {
 public:
  MirroredFile(platform::Platform& platform, platform::Storage& storage, std::string name, std::string mirror,
               std::uint8_t version)
      : platform_(platform), storage_(storage), name_(std::move(name)), mirror_(std::move(mirror)), version_(version) {}

  const std::string& name() const { return name_; }
  // Nothing if neither copy exists. Throws Error(storage_failed) if neither can be read.
  Task<std::optional<ByteVector>> read() const;
  // The mirror comes first, so it is never the older copy.
  Task<void> write(ByteVector payload) const;
  // Rewrites each copy that does not hold `payload`. A mirror that does not fit is reported, and is then absent.
  Task<void> repair(ByteVector payload) const;
  Task<void> remove() const;

 private:
  struct Copy {
    std::optional<ByteVector> payload;
    Failure failure;
  };
  Task<Copy> read_copy(std::string name) const;
  void report(const std::string& name, const std::string& reason) const;

  platform::Platform& platform_;
  platform::Storage& storage_;
  std::string name_, mirror_;
  std::uint8_t version_;
};

}  // namespace dwcp::replication
