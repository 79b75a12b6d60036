// Converts a digest file of version 1, which has no checksums:
//
//   header   4 KiB: "DWCPBDX1", generation u64
//   segment  for each 32 GiB of the disk: a 4 KiB bitmap of the pages in use, then 32,768 pages of 256 digests
#pragma once

#include "engine/replication/digest_index.hpp"

namespace dwcp::replication {

// Replaces the file atomically by one that is no smaller. Returns false, and changes nothing, if it has another version
// or less than `size_min` bytes.
Task<bool> upgrade_digests(platform::Compute& compute, platform::Storage& storage, std::string name,
                           std::uint64_t size_min);

}  // namespace dwcp::replication
