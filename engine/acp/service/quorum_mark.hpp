// Evidence that the registry has had several voters. It is stored outside the state directory, to outlive a restore.
#pragma once

#include <cstdint>
#include <optional>

namespace dwcp::acp {

struct QuorumMark {
  std::uint64_t registry = 0;
  std::uint32_t life = 0;
  std::uint64_t index = 0;  // committed, and at or after the entry that added the voters
};

class QuorumMarkStore {
 public:
  virtual ~QuorumMarkStore() = default;
  virtual std::optional<QuorumMark> get() const = 0;
  // Throws Error(storage_failed).
  virtual void set(const QuorumMark& mark) = 0;
};

}  // namespace dwcp::acp
