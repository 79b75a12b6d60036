// Disks of modelled guests. Nothing that they hold is kept: of each block of an image it is known which write of the
// guest it holds, and a guest knows which ones it made. So a disk of any size costs a few bytes for each block, and a
// write that was lost, or that somebody else made, shows.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/random.hpp"
#include "engine/base/units.hpp"

namespace dwcp::model {

struct DiskConfig {
  std::string name = "vda";
  Bytes size = GiB(1);
  bool shared = false;  // lies where all hosts that have HostOptions::shared see it; else in the guest's first host
  double filled = 0.1;  // the share of it that was written before the guest began
  double writes = 0;    // a second, of one block each, evenly over what is filled
  static constexpr Bytes block_least = KiB(64), size_max{std::uint64_t{1} << 46};
  static constexpr std::uint64_t blocks_max = 65'536;
  Bytes write_size = block_least;  // the smallest block: 4, 8, 16, 32 or 64 KiB
  // The disk has a smaller size at first. New space is empty.
  struct Growth {
    TimePoint at;
    Bytes from{0};  // 0: the disk is attached then
  };
  std::optional<Growth> growth = {};
  std::string image = {};  // disks with one image start with the same bytes; empty: unique ones
  bool is_cached = false;  // in the guest's memory (CacheProfile); it then has an image, and is compressible

  // Errors: bad_value, naming the disk and the field.
  Result<void> check() const;
  Bytes block() const;
  std::uint64_t image_seed() const { return Random(1, image)(); }
  std::uint64_t blocks() const;
  std::uint64_t blocks_filled() const;  // the first ones
  std::uint64_t blocks_at(TimePoint time) const;
  std::uint64_t blocks_filled_at(TimePoint time) const;
};

// Why a guest with these disks cannot be replicated, with a remedy; empty if it can.
std::string replication_obstacle(const std::vector<DiskConfig>& disks, bool fleet_fidelity);

// The number of the write that a block holds, from 1 on; 0: it was never written.
using Writes = std::vector<std::uint32_t>;

// Identifies a disk's contents. The digest of several disks is the XOR of theirs.
std::uint64_t digest_of(const std::string& disk, const Writes& writes);
struct TimedWrite {
  TimePoint time;
  std::uint64_t digest_change = 0;  // to XOR
};

// What lies on a storage.
class DiskImage {
 public:
  static constexpr std::uint32_t torn = 0xffff'ffff;  // the number of no write

  explicit DiskImage(std::uint64_t blocks) : holds_(blocks) {}

  const Writes& holds() const { return holds_; }
  void write(std::size_t block, std::uint32_t number) { holds_[block] = number; }

  // A guest writes to it for as long as it holds what this returns. As QEMU's image locking, but it only takes note.
  std::shared_ptr<const void> open();
  bool had_two_writers() const { return had_two_writers_; }
  // Later writes get random numbers, so that two histories that diverge after a failover differ.
  void set_replicated() { replicated_ = true; }
  bool is_replicated() const { return replicated_; }

 private:
  Writes holds_;
  std::weak_ptr<const void> writer_;
  bool had_two_writers_ = false;
  bool replicated_ = false;
};

// Images by UUID of their guest and name of the disk.
using Storage = std::map<std::pair<std::string, std::string>, std::shared_ptr<DiskImage>>;

// A disk as the guest that uses it knows it.
class GuestDisk {
 public:
  // The guest begins: it knows what is there.
  GuestDisk(const DiskConfig& config, std::uint64_t seed, std::shared_ptr<DiskImage> image);

  const DiskConfig& config() const { return *config_; }
  const std::shared_ptr<DiskImage>& image() const { return image_; }
  const Writes& made() const { return made_; }
  // The guest was loaded, and knows this. Precondition: as many as blocks.
  void load(Writes made) { made_ = std::move(made); }

  void open() { open_ = image_->open(); }
  void close() { open_.reset(); }
  // The guest ran for so long.
  void run(Duration time, TimePoint from = {}, std::vector<TimedWrite>* log = nullptr);

  // Blocks that are to be mirrored: at first all that were ever written.
  void track();
  // At first those that differ from `there`. Precondition: it has as many blocks.
  void track(const Writes& there);
  void stop_tracking();
  std::uint64_t dirty_blocks() const { return dirty_count_; }
  // One of them, made clean. Precondition: there is one.
  std::size_t next_dirty();

  // Blocks that do not hold what the guest wrote last.
  std::size_t wrong_blocks() const;

 private:
  void mark(std::size_t block);

  const DiskConfig* config_;  // of the guest's blueprint, which outlives it
  std::shared_ptr<DiskImage> image_;
  std::shared_ptr<const void> open_;
  Writes made_;
  Random random_;
  double pending_ = 0;  // writes
  std::vector<bool> dirty_;
  std::uint64_t dirty_count_ = 0;
  std::size_t scan_ = 0;
};

}  // namespace dwcp::model
