#include "hypervisor/model/blueprint.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

#include "engine/base/checksum.hpp"

namespace dwcp::model {

namespace {

using qemu_stream::BlockIndex;

constexpr std::uint64_t ram_block = 0, screen_block = 1;  // the third is the firmware
constexpr Bytes screen_size = MiB(1), firmware_size = KiB(256);
constexpr Bytes device_state_max = MiB(256);
constexpr std::uint32_t ram_section_id = 2;  // as QEMU 7.2 numbers it

std::uint64_t filled_pages(const DiskConfig& disk) {
  return std::min(disk.block() * disk.blocks_filled(), disk.size).value / page_size.value;
}

Content make_content(const GuestConfig& config) {
  Content content = config.image.empty() ? Content(config.content, config.seed, config.changed, config.writes)
                                         : Content(config.image, config.seed, config.changed, config.writes);
  if (config.cached.exists())
    content.cache_disk(config.cached, config.disks.front().image_seed(), filled_pages(config.disks.front()));
  return content;
}

// Empty if the guest can cache its first disk.
std::string cache_obstacle(const GuestConfig& config) {
  constexpr Bytes cached_disk_max = GiB(16);  // every byte is generated for the index
  if (std::min(config.cached.page_cache, config.cached.buffer_pool) < 0 ||
      config.cached.page_cache + config.cached.buffer_pool > 1)
    return "expected shares that sum to at most 100%";
  if (!config.image.empty()) return "remove the memory image, which sets all pages";
  if (config.disks.empty() || filled_pages(config.disks.front()) < Content::cached_run)
    return "add a disk with at least 32 KiB filled";
  if (!config.samples && page_size * filled_pages(config.disks.front()) > cached_disk_max)
    return "disk '" + config.disks.front().name + "' may have at most " + to_string(cached_disk_max) + " filled";
  return {};
}

}  // namespace

Blueprint::Blueprint(GuestConfig config)
    : config_(std::move(config)),
      content_(make_content(config_)),
      firmware_(ContentProfile{0, 0, 1, 0}, config_.seed + 1, 1),
      screen_(ContentProfile{1, 0, 0, 0}, config_.seed, 1) {
  ram_.section_id = ram_section_id;
  ram_.blocks = {{.name = "pc.ram", .length = config_.memory},
                 {.name = "vga.vram", .length = screen_size},
                 {.name = "pc.bios", .length = firmware_size}};
  for (const auto& block : ram_.blocks) {
    first_frames_.push_back(frames_);
    frames_ += block.pages();
  }
}

Result<std::shared_ptr<const Blueprint>> Blueprint::make(GuestConfig config) {
  const auto bad = [](std::string what) { return Failure(Errc::bad_value, "guest: " + std::move(what)); };
  if (config.memory.value == 0 || config.memory.value % page_size.value != 0)
    return bad("memory " + std::to_string(config.memory.value) + " bytes; expected a multiple of 4096");
  if (config.memory > qemu_stream::ram_max / 2) return bad("memory " + to_string(config.memory) + " is too large");
  if (config.image.size() > config.memory.value)
    return bad("memory " + to_string(config.memory) + " is less than its image's " +
               to_string(Bytes(config.image.size())));
  if (!(config.changed > 0 && config.changed <= 1))
    return bad("changed share " + std::to_string(config.changed) + "; expected a value within (0, 1]");
  if (config.vcpus == 0) return bad("0 vCPUs; expected at least 1");
  if (config.device_state > device_state_max)
    return bad("device state " + to_string(config.device_state) + "; expected at most 256 MiB");
  if (auto ok = config.content.check(); !ok) return ok.error();
  if (config.writes)
    if (auto ok = config.writes->check(); !ok) return ok.error();
  if (auto ok = config.dirty.check(); !ok) return ok.error();
  for (const DiskConfig& disk : config.disks) {
    if (auto ok = disk.check(); !ok) return ok.error();
    if (std::ranges::count(config.disks, disk.name, &DiskConfig::name) > 1)
      return bad("two disks are named '" + disk.name + "'");
  }
  if (config.cached.page_cache != 0 || config.cached.buffer_pool != 0) {
    if (const std::string obstacle = cache_obstacle(config); !obstacle.empty())
      return bad("page cache and buffer pool: " + obstacle);
    DiskConfig& disk = config.disks.front();
    disk.is_cached = true;
    if (disk.image.empty()) disk.image = "cached by " + std::to_string(config.seed);
  }
  return std::shared_ptr<const Blueprint>(new Blueprint(std::move(config)));
}

Blueprint::Place Blueprint::place(Frame frame) const {
  std::size_t block = first_frames_.size() - 1;
  while (first_frames_[block] > frame.value) --block;
  return {BlockIndex(block), PageIndex(frame.value - first_frames_[block])};
}

// Guests write to "pc.ram" only: the other blocks stay as they began, whatever the version.
void Blueprint::generate(Frame frame, std::uint32_t version, PageBytes into) const {
  const Place at = place(frame);
  if (at.block.value == ram_block)
    content_.generate(frame, version, into);
  else
    (at.block.value == screen_block ? screen_ : firmware_).generate(frame, 0, into);
}

bool Blueprint::is_zero(Frame frame, std::uint32_t version) const {
  if (frame.value < ram_frames()) return content_.is_zero(frame, version);
  return place(frame).block.value == screen_block;
}

std::uint64_t Blueprint::hash(Frame frame, std::uint32_t version) const {
  if (is_zero(frame, version)) return hash_of_zero_page();
  std::array<std::byte, page_size.value> page;
  generate(frame, version, page);
  return hash64(page);
}

std::uint64_t Blueprint::hash_of_zero_page() {
  static const std::uint64_t hash = hash64(std::array<std::byte, page_size.value>{});
  return hash;
}

std::string uuid_of(const VmId& listed, const Blueprint& blueprint) {
  Random random(blueprint.config().seed, "uuid." + listed.text);
  const std::uint64_t high = (random() & ~std::uint64_t{0xf000}) | 0x4000;  // version 4 of RFC 9562: random
  const std::uint64_t low = (random() & ~(std::uint64_t{3} << 62)) | std::uint64_t{1} << 63;
  std::array<char, 37> text{};
  std::snprintf(text.data(), text.size(), "%08x-%04x-%04x-%04x-%012llx", static_cast<unsigned>(high >> 32),
                static_cast<unsigned>(high >> 16 & 0xffff), static_cast<unsigned>(high & 0xffff),
                static_cast<unsigned>(low >> 48), static_cast<unsigned long long>(low & 0xffff'ffff'ffff));
  return text.data();
}

}  // namespace dwcp::model
