// What a replica keeps in the spool directory. Replacing the index is the only step that changes its meaning.
//
//   replication/ID.index              ReplicaIndex, as a state file
//   replication/ID/index.mirror       its second copy; older agents would not update it, but they delete it here
//   replication/ID.indexed            empty; it leads to that copy, because directories cannot be listed
//   replication/ID/HASH.manifest      Manifest, as a state file, with a second copy in HASH.manifest.mirror
//   replication/ID/NUMBER.log         BatchLog
//   replication/ID/NUMBER.blockindex  DigestIndex
#pragma once

#include <set>

#include "engine/replication/batch_log.hpp"
#include "engine/replication/digest_index.hpp"
#include "engine/replication/mirrored_file.hpp"
#include "engine/replication/replica_index.hpp"

namespace dwcp::replication {

// An index without a readable copy is reported and skipped: that replica has no point until its next round.
Task<std::vector<ReplicaIndex>> load_indexes(platform::Platform& platform, platform::Storage& storage);

// Calls do not overlap.
class ReplicaFiles {
 public:
  ReplicaFiles(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index);

  const ReplicaIndex& index() const { return index_; }
  // ReplicaIndex::clock as it is now. Each save() stores it.
  Duration clock() const { return platform_.now() - clock_origin_; }
  // It leaves out the retired images that no point needs any more.
  Task<void> save(ReplicaIndex index);
  // A failed or interrupted save() may have taken effect. This makes both stored copies equal index() again.
  Task<void> resolve_failed_save();

  Task<Manifest> manifest(std::uint64_t hash);  // throws Error(checksum_mismatch) if the file is missing
  Task<void> store_manifest(Manifest manifest);
  // Restores the damaged copies of the listed points' manifests.
  Task<void> repair_manifests();
  // The records of the disks in `left_sealed` are read without decryption.
  Task<std::shared_ptr<BatchLog>> log(StoredPoint point, Manifest keyed_by, std::set<std::string> left_sealed);
  Task<std::shared_ptr<BatchLog>> log(StoredPoint point, Manifest keyed_by) {
    return log(point, std::move(keyed_by), {});
  }
  Task<std::shared_ptr<DigestIndex>> digests(std::uint64_t number, Manifest manifest, std::size_t disk);
  // Removes the files and the retired images that the index does not refer to.
  Task<void> sweep();
  Task<void> erase();

 private:
  MirroredFile manifest_file(std::uint64_t hash) const;
  Task<void> store_marker();

  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaIndex index_;
  const std::string directory_;
  const TimePoint clock_origin_;
  const MirroredFile index_file_;
  bool in_doubt_;
  std::uint64_t stored_manifest_ = 0;  // its hash
  std::optional<std::pair<std::uint64_t, Manifest>> cached_;
};

}  // namespace dwcp::replication
