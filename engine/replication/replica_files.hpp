// What a replica keeps in the spool directory. Replacing the index is the only step that changes its meaning.
//
//   replication/ID.index            ReplicaIndex, as a state file
//   replication/ID/HASH.manifest    Manifest, as a state file
//   replication/ID/NUMBER.log       BatchLog
//   replication/ID/NUMBER.blockindex  DigestIndex
#pragma once

#include "engine/replication/batch_log.hpp"
#include "engine/replication/digest_index.hpp"
#include "engine/replication/replica_index.hpp"

namespace dwcp::replication {

// An unreadable index is reported and skipped: that replica has no recovery point until its next round.
Task<std::vector<ReplicaIndex>> load_indexes(platform::Platform& platform, platform::Storage& storage);

// Calls do not overlap.
class ReplicaFiles {
 public:
  ReplicaFiles(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index);

  const ReplicaIndex& index() const { return index_; }
  // ReplicaIndex::clock as it is now. Each save() stores it.
  Duration clock() const { return platform_.now() - clock_origin_; }
  Task<void> save(ReplicaIndex index);
  // A failed save() may have taken effect. This makes index() the stored one again.
  Task<void> resolve_failed_save();

  Task<Manifest> manifest(std::uint64_t hash);  // throws Error(checksum_mismatch) if the file is missing
  Task<void> store_manifest(Manifest manifest);
  Task<std::shared_ptr<BatchLog>> log(StoredPoint point, Manifest keyed_by);
  Task<std::shared_ptr<DigestIndex>> digests(std::uint64_t number, Manifest manifest, std::size_t disk);
  // Removes the files that the index does not refer to.
  Task<void> sweep();
  Task<void> erase();

 private:
  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaIndex index_;
  const std::string directory_;
  const TimePoint clock_origin_;
  bool in_doubt_ = false;
  std::optional<std::pair<std::uint64_t, Manifest>> cached_;
};

}  // namespace dwcp::replication
