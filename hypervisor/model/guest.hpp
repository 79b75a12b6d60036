// A modelled guest on one host: which version each page of its memory has, and the running of its vCPUs.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "hypervisor/model/blueprint.hpp"

namespace dwcp::model {

// What an operator has set. It is part of the device state, so a migration carries it as of the switchover.
struct OperatorSettings {
  std::uint32_t definition = 0;        // the number of edits
  std::optional<bool> suspended = {};  // none: never suspended or resumed
};

class Guest {
 public:
  // Paused. `seed` of its writes: differs from host to host, so that a guest that ran in two places would show.
  // `images`: of its disks, in the blueprint's order.
  Guest(std::shared_ptr<const Blueprint> blueprint, std::uint64_t seed,
        std::vector<std::shared_ptr<DiskImage>> images = {});

  const Blueprint& blueprint() const { return *blueprint_; }

  // `now` never decreases from call to call, of all functions here.
  void run(TimePoint now);
  void pause(TimePoint now);
  // The guest loses `percent` (0..99) of its vCPU time from now on.
  void throttle(TimePoint now, unsigned percent);
  bool running() const { return running_; }
  unsigned throttle_percent() const { return throttle_percent_; }
  bool writes() const { return dirtying_.active(); }
  // Writes once to each page of the first quarter of its RAM.
  void reboot(TimePoint now);
  // Its QEMU process ends.
  void exit(TimePoint now);
  bool has_exited() const { return exited_; }
  OperatorSettings& settings() { return settings_; }
  const OperatorSettings& settings() const { return settings_; }
  bool is_suspended() const { return settings_.suspended.value_or(false); }

  // Brings the memory up to `now`. Returns how many pages became dirty that were not (0 without dirty tracking).
  // `written` gets the pages that the guest wrote, in their order; some several times.
  std::uint64_t sync(TimePoint now, std::vector<Frame>* written = nullptr);
  // Brings the disks up to `now`.
  void sync_disks(TimePoint now) { advance(now); }
  // `watcher` gets the digest of all disks when the guest starts to run, and after each write.
  using DiskWatcher = std::function<void(TimePoint, std::uint64_t digest)>;
  void watch_disks(DiskWatcher watcher) { disk_watcher_ = std::move(watcher); }
  std::vector<GuestDisk>& disks() { return disks_; }
  const std::vector<GuestDisk>& disks() const { return disks_; }

  // Of the last sync().
  std::uint32_t version(Frame frame) const { return versions_.empty() ? 0 : versions_[frame.value]; }
  // Empty: all are 0. Many guests are booted at once, and few of them ever looked at.
  const std::vector<std::uint32_t>& versions() const { return versions_; }
  // Replaces all versions: the guest was loaded. Precondition: as many as frames.
  void load(std::vector<std::uint32_t> versions);
  std::uint64_t writes_made() const { return writes_made_; }
  // The pages that it writes from `from` to `to`, if it goes on as it does: ascending, each as often as it is written.
  // Changes nothing of it.
  std::vector<Frame> would_write(TimePoint from, TimePoint to) const;

  // Dirty tracking, as a hypervisor's dirty bitmap: beginning it makes all frames dirty.
  void track();
  void stop_tracking();
  // The dirty bitmap, one bit for each frame, low bits first; and another one in its place.
  const std::vector<std::uint64_t>& dirty_bits() const { return dirty_; }
  void track(std::vector<std::uint64_t> dirty);
  std::uint64_t dirty_frames() const { return dirty_count_; }
  // The first dirty frame at or after `from`, made clean; frames() when there is none.
  Frame next_dirty(Frame from);
  // Makes it clean; false when it was.
  bool take_dirty(Frame frame);
  // Makes [first, end) clean, and returns how many were dirty.
  std::uint64_t take_dirty(Frame first, Frame end);
  // With extents: how often the frame was written since the last call, at most 255.
  unsigned take_writes(Frame frame) { return new_writes_.empty() ? 0 : std::exchange(new_writes_[frame.value], 0); }

 private:
  std::shared_ptr<const Blueprint> blueprint_;
  Dirtying dirtying_;
  std::vector<GuestDisk> disks_;
  std::vector<std::uint32_t> versions_;
  std::vector<std::uint64_t> dirty_;  // one bit for each frame; empty without tracking
  std::vector<std::uint8_t> new_writes_;
  std::uint64_t dirty_count_ = 0;
  std::uint64_t writes_made_ = 0;
  bool running_ = false;
  unsigned throttle_percent_ = 0;
  TimePoint ran_until_{};
  DiskWatcher disk_watcher_;
  std::uint64_t disk_digest_ = 0;
  OperatorSettings settings_;
  bool exited_ = false;

  void advance(TimePoint now);
  void write_to(const std::vector<Frame>& frames);
};

}  // namespace dwcp::model
