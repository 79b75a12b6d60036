// Writes and replays the logs between recovery points.
#pragma once

#include "engine/replication/replica_files.hpp"

namespace dwcp::replication {

using BlocksByDisk = std::map<std::string, BlockSet>;

enum class Direction : std::uint8_t { forwards, backwards };
// `disk` indexes the manifest's disks.
using ApplyWrites = std::function<Task<void>(std::size_t disk, std::vector<DiskWrite> writes)>;

// Without `apply` it only checks the log. Backwards, it applies only what belongs to the images of `manifest` and lies
// within its sizes. Throws Error(checksum_mismatch).
Task<void> replay_log(platform::Compute& compute, ReplicaFiles& files, StoredPoint point, Manifest manifest,
                      Direction direction, ApplyWrites apply);

// How many of the newest points of `history` need one of these blocks from the images. Older ones have them in a log.
Task<std::size_t> points_needing(platform::Compute& compute, ReplicaFiles& files, std::vector<StoredPoint> history,
                                 Manifest current, BlocksByDisk blocks);

// An open image, with what it should contain.
struct CheckedImage {
  DiskView view;
  std::shared_ptr<DigestIndex> digests;
  ImageState state;
  bool suspect = false;  // as ScrubState::suspect

  // Whether a block's digest is lost, and nothing speaks against computing it from the image again.
  bool can_rebuild(const HashedBlock& stored) const;
};

// The old contents of the blocks that `writes` change, if there are any. Blocks that stay the same are not
// read. Those beyond `size` are left out. So is a block that fails its digest twice, which is added to `lost`.
Task<std::optional<Batch>> undo_batch(platform::Compute& compute, const CheckedImage& image, Bytes size,
                                      std::vector<DiskWrite> writes, BlockSet& lost);

// The blocks that may hold data, and that the image loses in whole or in part if it shrinks to `size`.
Task<BlockSet> blocks_cut_off(const CheckedImage& image, Bytes size);

}  // namespace dwcp::replication
