#include "hypervisor/model/disk.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::model {

namespace {

// A disk that nobody looked at for long is written so often at most, as a mean over its blocks.
constexpr std::uint64_t writes_per_block_max = 8;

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
  return {};
}

Bytes DiskConfig::block() const {
  const std::uint64_t least = (size.value + blocks_max - 1) / blocks_max;
  return block_least * std::max<std::uint64_t>(1, (least + block_least.value - 1) / block_least.value);
}

std::uint64_t DiskConfig::blocks() const { return (size.value + block().value - 1) / block().value; }

std::uint64_t DiskConfig::blocks_filled() const {
  return static_cast<std::uint64_t>(std::llround(filled * static_cast<double>(blocks())));
}

std::shared_ptr<const void> DiskImage::open() {
  if (!writer_.expired()) had_two_writers_ = true;
  const std::shared_ptr<const void> writer = std::make_shared<int>();
  writer_ = writer;
  return writer;
}

GuestDisk::GuestDisk(const DiskConfig& config, std::uint64_t seed, std::shared_ptr<DiskImage> image)
    : config_(&config), image_(std::move(image)), made_(image_->holds()), random_(seed, "model.disk." + config.name) {}

void GuestDisk::run(Duration time) {
  pending_ += config_->writes * to_seconds(time);
  const double whole = std::floor(pending_);
  pending_ -= whole;
  const std::uint64_t place = std::max<std::uint64_t>(1, config_->blocks_filled());
  const auto count = static_cast<std::uint64_t>(std::min(whole, static_cast<double>(place * writes_per_block_max)));
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::size_t block = random_.below(place);
    image_->write(block, ++made_[block]);
    if (!dirty_.empty()) mark(block);
  }
}

void GuestDisk::mark(std::size_t block) {
  dirty_count_ += !dirty_[block];
  dirty_[block] = true;
}

void GuestDisk::track() {
  dirty_.assign(made_.size(), false);
  dirty_count_ = 0;
  scan_ = 0;
  for (std::size_t block = 0; block < made_.size(); ++block)
    if (made_[block] > 0) mark(block);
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
