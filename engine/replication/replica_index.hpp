// A replica's record of its recovery points, and of what its images must contain. Pure.
//
// The stored form is that of 0.3.0, so that an agent can be downgraded. Newer members are an extension, which is stored
// as an entry of `required` that names no disk. An agent of 0.3.0 drops that entry before it changes an image, so the
// extension is never stale. A second such entry has the points from before a disk was removed, replaced or shrunk,
// which agents before 0.4 could not restore.
#pragma once

#include "engine/replication/messages.hpp"
#include "engine/replication/status.hpp"

namespace dwcp::replication {

struct StoredPoint {
  RecoveryPoint point;
  Mark mark = 0;
  std::uint64_t manifest_hash = 0;
  std::uint64_t log = 0, log_size = 0;  // 0: none
  Duration clock{0};                    // ReplicaIndex::clock at its instant
  bool lost = false;                    // damage has made it unusable; its log may still lead to older points
};

// A failover that this host has decided on. It is valid only if the registry gives this host the guest under `epoch`.
struct Promotion {
  Epoch epoch;
  NodeId from;
  StoredPoint target;
  bool planned = false;   // `from` is alive, and the guest is off
  bool restored = false;  // the images or their copy hold the target, and may already be the guest's disks
  bool defined = false;   // they are, and the guest may have run
  // How long it may take to copy the images, so that the other points remain. 0: the images themselves are used.
  Duration copy_time{0};
  bool replaces = false;  // the guest is defined here, by an earlier failover
  bool accept_damage = false;
};

// What is known about the image of one disk of the current point.
struct ImageState {
  static constexpr std::uint64_t all = ~std::uint64_t{0};
  static constexpr std::size_t damage_max = 4096;

  std::string disk;
  Bytes size{0};                                   // that the digests cover
  std::uint64_t digests = 0;                       // the number of its DigestIndex
  std::uint64_t indexed = 0;                       // digests are valid below this offset
  std::uint64_t generation = 0, digests_size = 0;  // of that file at its last commit
  std::uint64_t file = 0, contents = 0;            // its ImageStamp; 0: unknown, as while it is written
  std::vector<Extent> damage = {};                 // ascending; from `damage_max` extents on, there may be more

  bool has_widespread_damage() const { return damage.size() >= damage_max; }
  void clear_damage(Extent range);
};

// The image of a disk that the guest no longer has, with its contents at the last point that had it.
struct RetiredImage {
  ImageState state;
  std::uint64_t last_point = 0, manifest_hash = 0;  // the number of that point, and its manifest
  bool renamed = false;                             // the hypervisor knows it by name()
  bool suspect = false;                             // it may have changed, and no pass has covered it since

  std::string name() const { return state.disk + retired_image_mark + std::to_string(last_point); }
};

struct ScrubState {
  std::uint64_t pass = 0;  // rises with each start
  bool active = false;
  bool urgent = false;    // it ignores the I/O budget
  bool suspect = false;   // something else has modified an image, and no pass has covered the images since
  bool indexing = false;  // this pass has computed digests, so it is no check
  // The next block; `disk` is as in ReplicaIndex::image(). After the last image, `offset` is the number of the last
  // point whose undo log was read.
  std::uint64_t disk = 0, offset = 0;
  std::optional<PointTime> checked_at = {};  // the end of the last full check
  Duration checked_clock{0};
  Bytes found{0};  // the damage that the latest pass has found, repaired or not

  void restart();
};

// After a failover: the guest runs on a copy of one point, and the replica stays until the failover is committed.
struct KeptPoints {
  Duration since{0};  // by ReplicaIndex::clock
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

  std::uint64_t sequence = 0;  // the highest number of any point so far
  // How long agents have run with this replica. Retention uses it, because no step of the wall clock can advance it.
  Duration clock{0};
  std::vector<ImageState> images = {};  // as in the manifest of `current`; empty: not inspected yet
  ScrubState scrub = {};
  std::optional<KeptPoints> kept = {};
  std::vector<RetiredImage> retired = {};  // oldest first
  std::uint64_t last_before_loss = 0;      // the number of the last point before a disk was removed, replaced or shrunk

  // The images of the current point, and then the retired ones.
  std::size_t image_count() const { return images.size() + retired.size(); }
  const ImageState& image(std::size_t i) const { return i < images.size() ? images[i] : retired_at(i).state; }
  ImageState& image(std::size_t i) { return i < images.size() ? images[i] : retired_at(i).state; }
  const RetiredImage& retired_at(std::size_t i) const { return retired.at(i - images.size()); }
  RetiredImage& retired_at(std::size_t i) { return retired.at(i - images.size()); }
  // The image that holds a disk of the point with this number. Null: the current one.
  const RetiredImage* retired_for(const std::string& disk, std::uint64_t point) const;
  // Forgets the retired images that no listed point can need.
  void drop_unused_images();
  // Whether the history has points from before a disk was removed, replaced or shrunk.
  bool spans_loss() const { return !history.empty() && history.front().point.sequence <= last_before_loss; }

  std::vector<StoredPoint> stored_points() const;  // oldest first
  std::vector<StoredPoint> points() const;         // those that are not lost
  const StoredPoint* newest() const;
  Bytes history_size() const;
  Bytes damaged() const;
  // An image was modified, and there are no digests to judge it by.
  bool is_unprovable() const;
};

ByteVector encode_index(ReplicaIndex index);
// Errors: protocol_error.
Result<ReplicaIndex> decode_index(ByteSpan bytes);

// The newest point if neither is given.
struct PointChoice {
  std::optional<PointTime> time = {};  // the newest at or before this time
  std::optional<std::uint64_t> sequence = {};
};
// Throws Error(not_found), or Error(bad_value) if a step of the clock has made the time ambiguous.
StoredPoint choose_point(const ReplicaIndex& index, const PointChoice& choice);

}  // namespace dwcp::replication
