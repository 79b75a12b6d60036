#include "hypervisor/model/disk.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "engine/base/checksum.hpp"

namespace dwcp::model {

namespace {

// A disk that nobody looked at for long is written so often at most, as a mean over its blocks.
constexpr std::uint64_t writes_per_block_max = 8;

std::uint64_t block_digest(const std::string& disk, std::uint64_t block, std::uint32_t number) {
  return number == 0 ? 0 : Random(hash64(std::as_bytes(std::span(disk))) ^ (block << 32) ^ number)();
}

}  // namespace

Result<void> DiskConfig::check() const {
  const auto bad = [this](std::string what) {
    return Failure(Errc::bad_value, "disk '" + name + "': " + std::move(what));
  };
  if (name.empty() || name.find_first_of(" =") != std::string::npos)
    return bad("expected a name such as vda, without spaces or '='");
  if (size.value == 0 || size > size_max)
    return bad("size " + to_string(size) + "; expected more than 0 and at most " + to_string(size_max));
  if (!(filled >= 0 && filled <= 1)) return bad("filled " + std::to_string(filled) + "; expected 0 to 1");
  if (!(writes >= 0 && writes <= 1e6))
    return bad(std::to_string(writes) + " writes per second; expected 0 to 1,000,000");
  if (write_size < page_size || write_size > block_least || !std::has_single_bit(write_size.value))
    return bad("write_size " + to_string(write_size) + "; expected 4, 8, 16, 32 or 64 KiB");
  if (growth && growth->from >= size)
    return bad("it grows to " + to_string(size) + "; expected more than " + to_string(growth->from));
  return {};
}

Bytes DiskConfig::block() const {
  const std::uint64_t least = (size.value + blocks_max - 1) / blocks_max;
  if (least <= block_least.value) return std::max(write_size, Bytes(std::bit_ceil(least)));
  return block_least * std::max<std::uint64_t>(1, (least + block_least.value - 1) / block_least.value);
}

std::uint64_t DiskConfig::blocks() const { return (size.value + block().value - 1) / block().value; }

std::uint64_t DiskConfig::blocks_filled() const { return blocks_filled_at(TimePoint()); }

std::uint64_t DiskConfig::blocks_at(TimePoint time) const {
  return growth && time < growth->at ? (growth->from.value + block().value - 1) / block().value : blocks();
}

std::uint64_t DiskConfig::blocks_filled_at(TimePoint time) const {
  return static_cast<std::uint64_t>(std::llround(filled * static_cast<double>(blocks_at(time))));
}

std::string replication_obstacle(const std::vector<DiskConfig>& disks, bool fleet_fidelity) {
  constexpr Bytes replicated_max = GiB(4);  // every byte is simulated, and spools are held in memory
  Bytes total{0};
  for (const DiskConfig& disk : disks) {
    if (disk.shared) return "disk '" + disk.name + "' is on shared storage; use local disks, or 'protect'";
    total += disk.size;
  }
  if (total > replicated_max)
    return "its modelled disks have " + to_string(total) + "; expected at most " + to_string(replicated_max);
  return fleet_fidelity ? "fleet fidelity has no disk contents; set 'fidelity: flow'" : "";
}

std::uint64_t digest_of(const std::string& disk, const Writes& writes) {
  std::uint64_t digest = 0;
  for (std::size_t block = 0; block < writes.size(); ++block) digest ^= block_digest(disk, block, writes[block]);
  return digest;
}

std::shared_ptr<const void> DiskImage::open() {
  if (!writer_.expired()) had_two_writers_ = true;
  const std::shared_ptr<const void> writer = std::make_shared<int>();
  writer_ = writer;
  return writer;
}

GuestDisk::GuestDisk(const DiskConfig& config, std::uint64_t seed, std::shared_ptr<DiskImage> image)
    : config_(&config), image_(std::move(image)), made_(image_->holds()), random_(seed, "model.disk." + config.name) {}

void GuestDisk::run(Duration time, TimePoint from, std::vector<TimedWrite>* log) {
  if (const auto& growth = config_->growth; growth && from < growth->at && growth->at < from + time) {
    run(growth->at - from, from, log);
    return run(from + time - growth->at, growth->at, log);
  }
  if (config_->blocks_at(from) == 0) return;
  const double carried = pending_;
  pending_ += config_->writes * to_seconds(time);
  const double whole = std::floor(pending_);
  pending_ -= whole;
  const std::uint64_t place = std::max<std::uint64_t>(1, config_->blocks_filled_at(from));
  const auto count = static_cast<std::uint64_t>(std::min(whole, static_cast<double>(place * writes_per_block_max)));
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::size_t block = random_.below(place);
    const std::uint32_t before = made_[block];
    made_[block] = 1 + (image_->is_replicated() ? static_cast<std::uint32_t>(random_() >> 33) : before);
    image_->write(block, made_[block]);
    if (log) {
      const double due = 1 + static_cast<double>(i) * whole / static_cast<double>(count) - carried;
      log->push_back({from + std::min(time, from_seconds(due / config_->writes)),
                      block_digest(config_->name, block, before) ^ block_digest(config_->name, block, made_[block])});
    }
    if (!dirty_.empty()) mark(block);
  }
}

void GuestDisk::mark(std::size_t block) {
  dirty_count_ += !dirty_[block];
  dirty_[block] = true;
}

void GuestDisk::track() { track(Writes(made_.size())); }

void GuestDisk::track(const Writes& there) {
  dirty_.assign(made_.size(), false);
  dirty_count_ = 0;
  scan_ = 0;
  for (std::size_t block = 0; block < made_.size(); ++block)
    if (made_[block] != there[block]) mark(block);
}

void GuestDisk::stop_tracking() {
  dirty_.clear();
  dirty_count_ = 0;
}

std::size_t GuestDisk::next_dirty() {
  while (!dirty_[scan_]) scan_ = (scan_ + 1) % dirty_.size();
  dirty_[scan_] = false;
  --dirty_count_;
  return scan_;
}

std::size_t GuestDisk::wrong_blocks() const {
  std::size_t wrong = 0;
  for (std::size_t block = 0; block < made_.size(); ++block) wrong += made_[block] != image_->holds()[block];
  return wrong;
}

}  // namespace dwcp::model
