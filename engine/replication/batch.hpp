// Blocks of one disk as a self-contained HDE batch: the unit that is sent, spooled and undone.
#pragma once

#include "engine/replication/block_set.hpp"

namespace dwcp::replication {

constexpr std::size_t batch_blocks = 256;

struct Batch {
  std::string disk;
  ByteVector payload = {};
};
inline auto fields_of(Batch& batch) { return std::tie(batch.disk, batch.payload); }

// One disk of an open set.
struct DiskView {
  Disks* disks = nullptr;
  std::size_t index = 0;
  DiskLayout layout;

  // The extents are ascending. What lies beyond the disk's end reads as zeros.
  Task<Slice> read(std::vector<Extent> extents) const;
};

// `contents` holds `extents`, which are whole blocks. Blocks beyond the disk's end are left out.
Task<Batch> encode_batch(platform::Compute& compute, DiskLayout disk, std::vector<Extent> extents, Slice contents);
Task<Batch> read_batch(platform::Compute& compute, DiskView disk, std::vector<Extent> extents);

// The writes are ascending and within `disk_size`. Errors: checksum_mismatch, for any invalid payload.
Result<std::vector<DiskWrite>> decode_batch(Slice payload, Bytes disk_size, WorkList& work);
Task<std::vector<DiskWrite>> decode_batch(platform::Compute& compute, Batch batch, Bytes disk_size);

}  // namespace dwcp::replication
