#include "engine/qemu_stream/side_section.hpp"

#include <bit>

namespace dwcp::qemu_stream {
namespace {

constexpr unsigned bitmaps_end = 0x01, bitmap_names = 0x04 | 0x08, bitmap_start = 0x10;
constexpr std::uint64_t bitmap_start_size = 5;
constexpr std::size_t virtio_mem_header_size = 36;

std::optional<SideSection::Next> after_virtio_mem_header(ByteSpan header) {
  const auto region = load_be<std::uint64_t>(header.data() + 8), block = load_be<std::uint64_t>(header.data() + 16);
  if (block < page_size.value) return std::nullopt;
  return SideSection::Next{.skip = (region / block + 63) / 64 * 8};
}

}  // namespace

std::optional<SideSection> SideSection::named(std::string_view name) {
  if (name == "dirty-bitmap") return SideSection(Kind::dirty_bitmap);
  if (name.substr(name.rfind('/') + 1) == "virtio-mem-device-early") return SideSection(Kind::virtio_mem);
  return std::nullopt;
}

SideSection::Next SideSection::begin() {
  size_ = 0;
  return {.need = kind_ == Kind::virtio_mem ? virtio_mem_header_size : 1};
}

std::optional<SideSection::Next> SideSection::take(ByteSpan field) {
  const std::optional<Next> next = kind_ == Kind::virtio_mem ? after_virtio_mem_header(field)
                                                             : take_bitmap_byte(std::to_integer<unsigned>(field[0]));
  if (!next) return std::nullopt;
  size_ += field.size() + next->skip;
  return size_ <= size_max.value ? next : std::nullopt;
}

// The byte is a name's length, or else a header's flags.
std::optional<SideSection::Next> SideSection::take_bitmap_byte(unsigned byte) {
  Next next{.need = 1};
  if (names_left_ > 0) {
    --names_left_;
    next.skip = byte;
  } else if (byte == bitmaps_end) {
    return Next();
  } else if ((byte & ~bitmap_names) == bitmap_start) {
    names_left_ = static_cast<unsigned>(std::popcount(byte & bitmap_names));
  } else {
    return std::nullopt;
  }
  if (names_left_ == 0) next.skip += bitmap_start_size;
  return next;
}

}  // namespace dwcp::qemu_stream
