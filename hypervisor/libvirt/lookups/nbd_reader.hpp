// Reads an image through qemu-nbd. Overlapping calls get a process and a connection each, up to a limit.
#pragma once

#include "engine/platform/event.hpp"
#include "hypervisor/libvirt/lookups/image_chain.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt {

// On the control executor. Throws Error.
class NbdReader {
 public:
  NbdReader(replicas::Context& context, replicas::Image image, replicas::OpenImage::Mode mode)
      : context_(context),
        image_(std::move(image)),
        mode_(mode),
        freed_(context.platform, context.platform.control()) {}

  Task<Bytes> size();
  // What lies past the image's end reads as zeros, and is not allocated.
  Task<void> read(const std::vector<ImageChain::Unread>& parts);
  Task<lookup::Allocation> allocated(std::uint64_t offset);
  Task<void> close();

 private:
  using Call = std::function<void(replicas::NbdClient&)>;
  Task<void> with_connection(const Call& call);

  replicas::Context& context_;
  const replicas::Image image_;
  const replicas::OpenImage::Mode mode_;
  platform::Event freed_;
  std::vector<std::unique_ptr<replicas::OpenImage>> idle_;
  unsigned busy_ = 0;
};

}  // namespace dwcp::libvirt
