// What a replica keeps in the spool directory. Replacing the index is the only step that changes its meaning.
//
//   replication/ID.index            ReplicaIndex, as a state file
//   replication/ID/HASH.manifest    Manifest, as a state file
//   replication/ID/NUMBER.log       BatchLog
#pragma once

#include "engine/replication/batch_log.hpp"
#include "engine/replication/messages.hpp"
#include "engine/replication/status.hpp"

namespace dwcp::replication {

struct StoredPoint {
  RecoveryPoint point;
  Mark mark = 0;
  std::uint64_t manifest_hash = 0;
  std::uint64_t log = 0, log_size = 0;  // 0: none
};

// A failover that this host has decided on. It is valid only if the registry gives this host the guest under `epoch`.
struct Promotion {
  Epoch epoch;
  NodeId from;
  StoredPoint target;
  bool planned = false;   // `from` is alive, and the guest is off
  bool restored = false;  // the images hold the target, and may already be the guest's disks
  bool defined = false;   // they are, and the guest may have run
};

struct ReplicaIndex {
  std::string uuid;
  VmId vm = {};
  Epoch epoch = {};                         // of the source of the newest point
  std::vector<StoredPoint> history = {};    // oldest first; each log leads back from the next point, last record first
  std::optional<StoredPoint> current = {};  // what the images hold once its log is applied
  std::vector<StoredPoint> pending = {};    // each log leads on from the previous point
  std::vector<std::string> required = {};   // the disks whose images must exist for `current` to be valid
  Mark rewind_to = 0;                       // the images are between `current` and this point of the history
  std::optional<Promotion> promotion = {};
  std::vector<DrillResult> drills = {};

  std::vector<StoredPoint> points() const;  // oldest first
  const StoredPoint* newest() const;
  Bytes history_size() const;
};

inline auto fields_of(StoredPoint& stored) {
  return std::tie(stored.point.time, stored.point.quiesced, stored.mark, stored.manifest_hash, stored.log,
                  stored.log_size);
}
inline auto fields_of(Promotion& promotion) {
  return std::tie(promotion.epoch, promotion.from, promotion.target, promotion.planned, promotion.restored,
                  promotion.defined);
}
inline auto fields_of(DrillResult& drill) {
  return std::tie(drill.id, drill.state, drill.started, drill.recovery_time, drill.data_age, drill.detail);
}
inline auto fields_of(ReplicaIndex& index) {
  return std::tie(index.uuid, index.vm, index.epoch, index.history, index.current, index.pending, index.required,
                  index.rewind_to, index.promotion, index.drills);
}

// An unreadable index is reported and skipped: that replica has no recovery point until its next round.
Task<std::vector<ReplicaIndex>> load_indexes(platform::Platform& platform, platform::Storage& storage);

// Calls do not overlap.
class ReplicaFiles {
 public:
  ReplicaFiles(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index);

  const ReplicaIndex& index() const { return index_; }
  Task<void> save(ReplicaIndex index);
  // A failed save() may have taken effect. This makes index() the stored one again.
  Task<void> resolve_failed_save();

  Task<Manifest> manifest(std::uint64_t hash);  // throws Error(checksum_mismatch) if the file is missing
  Task<void> store_manifest(Manifest manifest);
  Task<std::shared_ptr<BatchLog>> log(StoredPoint point, Manifest keyed_by);
  // Removes the files that the index does not refer to.
  Task<void> sweep();
  Task<void> erase();

 private:
  platform::Platform& platform_;
  Replicating& hypervisor_;
  ReplicaIndex index_;
  const std::string directory_;
  bool in_doubt_ = false;
  std::optional<std::pair<std::uint64_t, Manifest>> cached_;
};

}  // namespace dwcp::replication
