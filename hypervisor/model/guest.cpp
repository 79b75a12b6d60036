#include "hypervisor/model/guest.hpp"
#include "hypervisor/model/bitmap.hpp"

#include <algorithm>
#include <bit>

namespace dwcp::model {

Guest::Guest(std::shared_ptr<const Blueprint> blueprint, std::uint64_t seed,
             std::vector<std::shared_ptr<DiskImage>> images)
    : blueprint_(std::move(blueprint)), dirtying_(blueprint_->config().dirty, blueprint_->ram_frames(), seed) {
  disks_.reserve(images.size());
  for (std::size_t i = 0; i < images.size(); ++i)
    disks_.emplace_back(blueprint_->config().disks.at(i), seed, std::move(images[i]));
}

void Guest::advance(TimePoint now) {
  if (running_) dirtying_.run(ran_until_, now, 1 - throttle_percent_ / 100.0);
  std::vector<TimedWrite> log;
  if (running_ && now > ran_until_)
    for (GuestDisk& disk : disks_) disk.run(now - ran_until_, ran_until_, disk_watcher_ ? &log : nullptr);
  std::ranges::stable_sort(log, {}, &TimedWrite::time);
  for (const TimedWrite& write : log) disk_watcher_(write.time, disk_digest_ ^= write.digest_change);
  ran_until_ = std::max(ran_until_, now);
}

void Guest::run(TimePoint now) {
  advance(now);
  if (!running_)
    for (GuestDisk& disk : disks_) disk.open();
  running_ = true;
  if (!disk_watcher_) return;
  disk_digest_ = 0;
  for (const GuestDisk& disk : disks_) disk_digest_ ^= digest_of(disk.config().name, disk.made());
  disk_watcher_(now, disk_digest_);
}

void Guest::pause(TimePoint now) {
  advance(now);
  running_ = false;
  for (GuestDisk& disk : disks_) disk.close();
}

void Guest::throttle(TimePoint now, unsigned percent) {
  advance(now);
  throttle_percent_ = percent;
}

std::uint64_t Guest::sync(TimePoint now, std::vector<Frame>* written) {
  advance(now);
  const std::uint64_t before = dirty_count_;
  const bool extents = blueprint_->uses_extents();
  if (extents && dirty_.empty() && !written) dirtying_.skip();
  const std::vector<Frame>& frames = dirtying_.take();
  write_to(frames);
  if (written) written->insert(written->end(), frames.begin(), frames.end());
  return dirty_count_ - before;
}

void Guest::reboot(TimePoint now) {
  sync(now);
  std::vector<Frame> frames;
  for (Frame frame(0); frame.value < blueprint_->ram_frames() / 4; ++frame) frames.push_back(frame);
  write_to(frames);
}

void Guest::exit(TimePoint now) {
  pause(now);
  exited_ = true;
}

void Guest::write_to(const std::vector<Frame>& frames) {
  const bool extents = blueprint_->uses_extents();
  if (!frames.empty() && versions_.empty()) versions_.resize(blueprint_->versioned_frames());
  if (!frames.empty() && extents && !dirty_.empty()) new_writes_.resize(blueprint_->frames());
  for (const Frame frame : frames) {
    if (!extents) ++versions_[frame.value];
    if (!new_writes_.empty() && new_writes_[frame.value] < 0xff) ++new_writes_[frame.value];
    ++writes_made_;
    if (dirty_.empty()) continue;
    std::uint64_t& bits = dirty_[frame.value / 64];
    const std::uint64_t bit = std::uint64_t{1} << (frame.value % 64);
    dirty_count_ += (bits & bit) == 0;
    bits |= bit;
  }
}

std::vector<Frame> Guest::would_write(TimePoint from, TimePoint to) const {
  if (!running_) return {};
  const double speed = 1 - throttle_percent_ / 100.0;
  Dirtying likely = dirtying_;
  likely.run(ran_until_, from, speed);
  if (blueprint_->uses_extents()) likely.skip();
  likely.take();  // what it wrote before
  likely.run(from, to, speed);
  std::vector<Frame> frames = likely.take();
  std::ranges::sort(frames);
  return frames;
}

void Guest::load(std::vector<std::uint32_t> versions) { versions_ = std::move(versions); }

void Guest::track() {
  const std::uint64_t frames = blueprint_->frames();
  dirty_.assign((frames + 63) / 64, ~std::uint64_t{0});
  if (frames % 64 != 0) dirty_.back() >>= 64 - frames % 64;
  dirty_count_ = frames;
}

void Guest::track(std::vector<std::uint64_t> dirty) {
  dirty_ = std::move(dirty);
  dirty_count_ = 0;
  for (const std::uint64_t bits : dirty_) dirty_count_ += static_cast<std::uint64_t>(std::popcount(bits));
}

void Guest::stop_tracking() {
  dirty_.clear();
  new_writes_ = std::vector<std::uint8_t>();
  dirty_count_ = 0;
}

Frame Guest::next_dirty(Frame from) {
  const std::uint64_t frames = blueprint_->frames();
  if (dirty_count_ == 0 || from.value >= frames) return Frame(frames);
  std::size_t word = from.value / 64;
  std::uint64_t bits = dirty_[word] & (~std::uint64_t{0} << (from.value % 64));
  while (bits == 0) {
    if (++word == dirty_.size()) return Frame(frames);
    bits = dirty_[word];
  }
  const auto bit = static_cast<unsigned>(std::countr_zero(bits));
  dirty_[word] &= ~(std::uint64_t{1} << bit);
  --dirty_count_;
  return Frame(word * 64 + bit);
}

bool Guest::take_dirty(Frame frame) {
  const std::uint64_t bit = std::uint64_t{1} << (frame.value % 64);
  if (dirty_.empty() || (dirty_[frame.value / 64] & bit) == 0) return false;
  dirty_[frame.value / 64] &= ~bit;
  --dirty_count_;
  return true;
}

std::uint64_t Guest::take_dirty(Frame first, Frame end) {
  const std::uint64_t taken = clear_bits(dirty_, first.value, end.value);
  dirty_count_ -= taken;
  if (!new_writes_.empty()) std::fill_n(&new_writes_[first.value], (end - first).value, 0);
  return taken;
}

}  // namespace dwcp::model
