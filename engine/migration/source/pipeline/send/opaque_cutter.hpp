// Makes chunks of what is no page in the guest's stream. Most of it is the devices' state, for which the guest stands
// still.
#pragma once

#include "engine/migration/source/pipeline/read/page_collector.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::migration {

class OpaqueCutter {
 public:
  explicit OpaqueCutter(Bytes chunk_max) : chunk_max_(chunk_max) {}
  // The pieces lie within `collected`.
  std::vector<OpaquePiece> cut(const std::vector<PageCollector::Opaque>& collected, bool ram_ended);
  // Bytes so far.
  std::uint64_t size_of(qemu_stream::Part part) const { return sizes_[static_cast<std::size_t>(part)]; }

 private:
  Bytes chunk_max_;
  std::array<std::uint64_t, 3> sizes_{};
};

// Compressed, where it shrinks by that.
Task<Slice> packed_chunk(platform::Platform& platform, OpaquePiece piece, hde::Codec codec);

}  // namespace dwcp::migration
