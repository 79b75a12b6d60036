// Reads a disk through its backing chain. Blocking and thread-safe; throws as ImageLayer does.
#pragma once

#include <deque>

#include "hypervisor/libvirt/lookups/image_layer.hpp"

namespace dwcp::libvirt {

class ImageChain {
 public:
  struct Unread {
    std::uint64_t offset;
    MutableByteSpan into;
  };

  ImageChain(ImageName top, bool is_direct);

  std::deque<ImageLayer>& layers() { return layers_; }  // from the top
  // Reads aligned ranges into an aligned buffer, one after the other. Returns the parts that are compressed.
  std::vector<Unread> read(std::span<const lookup::Range> ranges, MutableByteSpan into);
  // What any layer holds.
  lookup::Allocation allocated(std::uint64_t offset);

 private:
  std::deque<ImageLayer> layers_;
};

}  // namespace dwcp::libvirt
