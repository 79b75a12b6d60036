// Filler is bulk payload that has a length but no contents. It exists only in fleet simulations (docs/fidelity.md).
#pragma once

#include "engine/platform/platform.hpp"

namespace dwcp::platform {

// Implemented by simulated platforms.
class FillerSupport {
 public:
  virtual ~FillerSupport() = default;
  // If true, filler that is written to a Stream uses the network like other bytes, but never reaches the reader.
  virtual bool uses_filler() const = 0;
};

inline bool uses_filler(const Platform& platform) {
  const auto* support = dynamic_cast<const FillerSupport*>(&platform);
  return support != nullptr && support->uses_filler();
}

constexpr Bytes filler_max = MiB(16);

// Filler is recognised by its address, so a copy is ordinary data. Precondition: size <= filler_max.
inline Slice filler(Bytes size) {
  static std::array<std::byte, filler_max.value> region;  // never written, so it takes no memory
  return {nullptr, ByteSpan(region).first(size.value)};
}

inline bool is_filler(const void* address) {
  const auto begin = reinterpret_cast<std::uintptr_t>(filler(Bytes(0)).bytes().data());
  return reinterpret_cast<std::uintptr_t>(address) - begin < filler_max.value;
}

}  // namespace dwcp::platform
