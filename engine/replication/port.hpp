// What replication needs from a hypervisor. A hypervisor that supports it implements this beside migration::Hypervisor.
// Calls are made on the control executor, may be cancelled, and throw Error. The agent may be killed during any call,
// so each one must also complete or clean up what an interrupted call has left.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/platform/platform.hpp"

namespace dwcp::replication {

struct Extent {
  std::uint64_t offset = 0, length = 0;
  std::uint64_t end() const { return offset + length; }
  friend bool operator==(const Extent&, const Extent&) = default;
};

// One part of a disk's extent list. Extents are ascending, and may cover more than necessary.
struct ExtentPage {
  std::vector<Extent> extents;
  std::uint64_t end = 0;  // of the range that was examined; greater than its start
};

struct DiskLayout {
  static constexpr Bytes size_max = GiB(65536);

  std::string name;  // "vda"
  Bytes size{0};     // as the guest sees it
  // Opaque. If it changes, the disk is a new one and its replica starts empty. It does not depend on the host.
  std::string identity = {};
  bool encrypted = false;
  // For a drill or a copy of an earlier point: the retired image that holds this disk, if any. Never sent or stored.
  std::string retired_image = {};
  const std::string& image() const { return retired_image.empty() ? name : retired_image; }
  friend bool operator==(const DiskLayout&, const DiskLayout&) = default;
};

// A replica's image has the name of its disk. If the guest loses that disk, the image is retired: it stays for the
// earlier points, read-only, under a name with this character.
constexpr char retired_image_mark = '@';
inline bool is_retired(const std::string& image) { return image.find(retired_image_mark) != std::string::npos; }

// Everything in a recovery point except the contents of the disks. It comes from a peer, so it must be validated.
struct Manifest {
  static constexpr std::size_t disks_max = 64, state_max = std::size_t{512} * 1024;

  VmId vm;
  std::string uuid;
  std::vector<DiskLayout> disks = {};
  // Opaque: the definition, UEFI variables and TPM state. It is sent whenever it changes, so it must be reproducible.
  ByteVector state = {};
  friend bool operator==(const Manifest&, const Manifest&) = default;
};

// A guest's disks as the guest sees them. `disk` indexes Manifest::disks. Calls on one object do not overlap.
class Disks {
 public:
  virtual ~Disks() = default;
  // Fills `into` with the extents' contents, one after the other: at most 4 MiB.
  virtual Task<void> read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) = 0;
  // What may be nonzero, from `offset` on.
  virtual Task<ExtentPage> allocated(std::size_t disk, std::uint64_t offset) = 0;
  // Releases the disks. Destruction without this call releases them soon.
  virtual Task<void> close() = 0;
};

// Names the instant of a snapshot. Random; 0: none.
using Mark = std::uint64_t;
// A replica uses odd marks and a bucket even ones, so that neither ends the tracking of the other.
constexpr bool same_series(Mark one, Mark other) { return one % 2 == other % 2; }

struct SnapshotOptions {
  Mark mark = 0;         // writes are tracked under this name from the snapshot's instant on, or from slightly earlier
  Mark since = 0;        // for Snapshot::changed()
  Mark keep = 0;         // tracking ends for the other marks in the series of `mark`
  bool quiesce = false;  // freeze a running guest's file systems for the instant, or fail
};

// Whether a snapshot with these options ends the tracking for `mark`.
constexpr bool is_obsolete(Mark mark, const SnapshotOptions& options) {
  return same_series(mark, options.mark) && mark != options.mark && mark != options.since && mark != options.keep;
}

// All disks at one instant. It never blocks or fails the guest's writes: it fails itself instead, in read() or close().
class Snapshot : public Disks {
 public:
  virtual const Manifest& manifest() const = 0;
  // Whether every write since SnapshotOptions::since is known. Tracking outlives the agent, but not the guest's
  // process.
  virtual bool is_tracked(std::size_t disk) const = 0;
  virtual Task<ExtentPage> changed(std::size_t disk, std::uint64_t offset) = 0;
  // As allocated() from the start of `range`, but it need not look beyond its end.
  virtual Task<ExtentPage> allocated_in(std::size_t disk, Extent range) { return allocated(disk, range.offset); }
  // The guest is shut off. It may start at any time; close() then fails, as after any other change to its disks.
  virtual bool is_stopped() const { return false; }
  // The guest could not freeze its file systems, because it was paused.
  virtual bool is_paused() const { return false; }
  // What the operator must do although snapshots succeed; usually empty.
  virtual std::string warning() const { return {}; }
};

struct DiskWrite {
  Extent extent;
  Slice data;  // empty: zeros
};

class Images : public Disks {
 public:
  // The writes are disjoint. A crash before flush() leaves any mix of old and new contents in their extents.
  virtual Task<void> write(std::size_t disk, std::vector<DiskWrite> writes) = 0;
  virtual Task<void> flush() = 0;
};

// Throwaway overlays on a replica. close() removes them and the guest that runs on them.
class DrillGuest : public Images {
 public:
  // Starts a guest without a network, and returns its name. Hypervisor::list() and surveys do not show it.
  // `point` has the overlays' disks or fewer, and none that is larger.
  virtual Task<VmId> boot(Manifest point) = 0;
  // Returns what it has verified, such as a reply of the guest agent. Throws if the guest is not healthy in time.
  virtual Task<std::string> check(Duration timeout) = 0;
};

// The disks that a host had when its guest failed over to another host, with the writes that were never replicated.
struct PreservedDisks {
  VmId vm;
  std::string uuid;
  platform::WallTime time{};
  std::vector<std::string> paths = {};
  Bytes size{0};
};

// Tells whether something else has touched a replica image. Neither number is 0.
struct ImageStamp {
  std::string disk;
  std::uint64_t file = 0;      // differs for another file at the same path
  std::uint64_t contents = 0;  // differs after a write
  bool resized = false;        // the file is known not to have the size that open_replica() gave it
};

// For all replicas of a host together.
struct ScrubBudget {
  Duration interval = std::chrono::days(7);  // between full checks of a replica; 0: only on request
  Bytes per_second = MiB(32);
};

class Replicating {
 public:
  virtual ~Replicating() = default;

  // Once per run of the agent, before other calls: ends the snapshots, freezes and drills of earlier runs.
  virtual Task<void> recover_replication() = 0;
  // Where spools, undo logs and the index of recovery points are stored, under "replication/".
  virtual platform::Storage& spool_storage() = 0;
  // 32 bytes derived from the secret of an encrypted disk.
  virtual Task<ByteVector> spool_key(Manifest manifest, std::size_t disk) = 0;

  // On the guest's host. The first throws Error(refused) with the reason if the guest cannot be replicated.
  virtual Task<void> check_replicable(VmId vm) = 0;
  // Of a guest in any state. Throws Error(ownership_conflict) at once while a backup or migration is in progress.
  // It may wait until another snapshot of the guest is closed.
  virtual Task<std::shared_ptr<Snapshot>> snapshot(VmId vm, SnapshotOptions options) = 0;
  // Whether the guest is shut off, and is known to have the disks and the manifest of the snapshot `since`. Reads no
  // disk contents.
  virtual Task<bool> is_unchanged(VmId vm, Mark since) = 0;
  virtual Task<void> stop_tracking(VmId vm) = 0;

  // On the replica's host. Creates, resizes and deletes the replica's images durably so that they match `manifest`; new
  // space reads as zeros. Throws Error(not_found) and changes nothing if the image of a disk in `required` is gone.
  // No guest definition refers to these images. Retired ones stay as they are, until a promotion or remove_replica().
  virtual Task<std::shared_ptr<Images>> open_replica(Manifest manifest, std::vector<std::string> required) = 0;
  // Called before open_replica() while there is no recovery point. Disks from an earlier stay of the guest become the
  // replica's initial contents. If the guest is still defined here, a copy is preserved and the guest is undefined.
  // Throws Error(ownership_conflict) if it is active here.
  virtual Task<void> demote(Manifest manifest) = 0;
  // Waits, for a limited time, until the marks of a guest that has just migrated here have followed it.
  virtual Task<void> await_marks(VmId /*vm*/) { co_return; }
  // A mark of the replica's series that the guest took along when it last migrated away from this host. 0: unknown.
  virtual Mark departure_mark(const std::string& /*uuid*/) { return 0; }
  // After demote(), once: the disks whose images are the unchanged files of that departure. They differ from the
  // guest's disks only where those were written since that mark.
  virtual std::vector<std::string> take_unchanged_disks(const std::string& /*uuid*/) { return {}; }
  // Why the guest could not start here, such as a missing bridge; empty if nothing is known.
  virtual Task<std::string> failover_obstacle(Manifest manifest) = 0;
  // The closed images become the guest's disks, its firmware state is installed, and it is defined. Idempotent,
  // durable.
  virtual Task<void> promote(Manifest manifest) = 0;
  // Starts a guest from its local definition and disks. Errors are those of migration::Restarting::start().
  virtual Task<void> start_defined(VmId vm, std::string uuid) = 0;
  // Never touches promoted or preserved disks. Absence is no error.
  virtual Task<void> remove_replica(std::string uuid) = 0;
  virtual Task<std::vector<PreservedDisks>> preserved() = 0;
  virtual Task<void> discard_preserved(std::string uuid) = 0;
  // The images are closed, and stay so until the drill is closed. The overlays have the sizes of `manifest`.
  virtual Task<std::shared_ptr<DrillGuest>> open_drill(Manifest manifest) = 0;

  // Of the images that exist, whether they are open or not.
  virtual Task<std::vector<ImageStamp>> stamp_replica(std::string uuid) = 0;
  virtual ScrubBudget scrub_budget() = 0;
  // The same point for a guest that has been renamed since.
  virtual Manifest renamed(Manifest point, const VmId& name) = 0;
  // Why copy_replica() would fail, such as too little space; empty if nothing is known.
  virtual Task<std::string> copy_obstacle(std::string uuid) = 0;
  // Copies the closed images, in place of an earlier copy, and opens the result with the sizes of `manifest`. Throws
  // Error(timed_out) at the limit.
  virtual Task<std::shared_ptr<Images>> copy_replica(Manifest manifest, Duration time_limit) = 0;
  // As promote(), with the closed copy. `manifest` has the copy's disks or fewer, and none that is larger.
  virtual Task<void> promote_copy(Manifest manifest) = 0;
  // Absence is no error. remove_replica() includes this.
  virtual Task<void> remove_copy(std::string uuid) = 0;
  // How much must be freed before spool_storage() takes any more data, as when other programs have used its reserve.
  virtual Task<Bytes> spool_shortfall() { co_return Bytes(0); }

  // Renames a closed image atomically and durably, and deletes one that has the new name. Absence is no error.
  virtual Task<void> rename_image(std::string uuid, std::string from, std::string to) = 0;
  // Absence is no error.
  virtual Task<void> remove_image(std::string uuid, std::string image) = 0;
  // One image as disk 0, decrypted. It takes no lock, so the image may also be open for writing, but idle. Null if
  // there is no such image, or if it has another size.
  virtual Task<std::shared_ptr<Disks>> read_replica(std::string uuid, std::string image, Bytes size) = 0;
};

}  // namespace dwcp::replication
