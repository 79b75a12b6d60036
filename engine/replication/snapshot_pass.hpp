// One short snapshot of a round, for either sink. Like pre-copy, a round repeats passes until one covers all that is
// left.
#pragma once

#include "engine/platform/scope.hpp"
#include "engine/replication/block_set.hpp"
#include "engine/replication/source.hpp"

namespace dwcp::replication {

constexpr Duration snapshot_time = std::chrono::seconds(10);  // libvirt makes other jobs wait for 30 s at most

class SnapshotPass;

// What a sink does in a pass.
class PassSink {
 public:
  virtual ~PassSink() = default;
  // While the snapshot is open: reads while SnapshotPass::may_read(), and never waits for the network.
  virtual Task<void> read(SnapshotPass& pass) = 0;
  // After the snapshot has proved whole.
  virtual Task<void> store(SnapshotPass& /*pass*/) { co_return; }
  // After the uploads have ended, even if the pass has failed. Throws the first failure of an upload.
  virtual Task<void> finish() = 0;
  virtual bool is_full() const = 0;
};

class SnapshotPass {
 public:
  enum class Series : std::uint8_t { replica, bucket };

  // The references outlive this object.
  SnapshotPass(platform::Platform& platform, Replicating& hypervisor, Source& source, PassSink& sink)
      : platform_(platform), hypervisor_(hypervisor), source_(source), sink_(sink) {}

  // `since` is the mark of the round's previous pass or of the newest point, and `committed` that of the newest point.
  // Source::last_snapshot describes the pass from PassSink::store() on.
  Task<void> run(Series series, Mark since, Mark committed);

  // For PassSink::read().
  Snapshot& snapshot() const { return *snapshot_; }
  bool may_read() const;
  // Reports what has changed below `end`. The disk is tracked.
  Task<void> list_changes(std::size_t disk, std::uint64_t end, std::function<void(Extent)> changed);
  // Removes the larger ranges that are known to be zeros from `dirty`, without reading them, and returns them in bytes.
  // Each block of the set stands for `unit` bytes of the disk.
  Task<std::vector<Extent>> take_holes(std::size_t disk, BlockSet& dirty, std::uint64_t unit);

  // For PassSink::read() and store().
  platform::Scope& uploads() const { return *uploads_; }

 private:
  Task<void> with_snapshot(SnapshotOptions options, platform::Scope& scope);
  Task<void> read();

  platform::Platform& platform_;
  Replicating& hypervisor_;
  Source& source_;
  PassSink& sink_;
  Snapshot* snapshot_ = nullptr;
  platform::Scope* uploads_ = nullptr;
  TimePoint read_deadline_;
};

}  // namespace dwcp::replication
