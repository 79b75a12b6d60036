// Finds the end of the sections that QEMU sends beside RAM's. They carry no length, so each kind needs its grammar:
//
//   dirty-bitmap             { flags [node name] [bitmap name] granularity(32) state(8) } EOS
//   virtio-mem-device-early  address(64) region size(64) block size(64) node(32) plugged size(64) { 64 blocks' bits }
//
// A dirty bitmap's bits follow RAM's end, and are not read here. Pages may overtake these sections: loading one
// changes no plugged memory unless post-copy was announced, which an encoded migration never does.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"

namespace dwcp::qemu_stream {

class SideSection {
 public:
  // The writer buffers a section until it is complete.
  static constexpr Bytes size_max = MiB(16);
  static constexpr std::uint32_t version = 1;  // of every kind

  // `skip` bytes follow, and then a field of `need` bytes for take(). 0: the section's footer instead.
  struct Next {
    std::uint64_t skip = 0;
    std::size_t need = 0;
  };

  // None for an unknown section.
  static std::optional<SideSection> named(std::string_view name);

  // Starts a section's contents.
  Next begin();
  // None if the contents are unknown, or exceed size_max.
  std::optional<Next> take(ByteSpan field);

 private:
  enum class Kind { dirty_bitmap, virtio_mem };
  explicit SideSection(Kind kind) : kind_(kind) {}
  std::optional<Next> take_bitmap_byte(unsigned byte);

  Kind kind_;
  unsigned names_left_ = 0;  // in this bitmap's header
  std::uint64_t size_ = 0;
};

}  // namespace dwcp::qemu_stream
