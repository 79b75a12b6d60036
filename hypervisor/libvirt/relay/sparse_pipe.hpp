// A disk's content on its way into a raw file of this host. The source's QEMU writes zeros, too, and libvirt (9.0) has
// it ask for room on the disk for them: a sparse file would arrive full. Where the file has a hole it reads as zeros
// already, and the request is turned into one that leaves the hole.
#pragma once

#include <filesystem>
#include <functional>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/platform.hpp"
#include "hypervisor/libvirt/relay/nbd_requests.hpp"

namespace dwcp::libvirt {

// Whether a part of a file takes no room, and so reads as zeros. False where its file system does not tell. Blocks.
bool is_hole(int file, std::uint64_t from, std::uint64_t length);

class SparsePipe final : public migration::Pipe {
 public:
  // The raw file of the disk that QEMU serves under a name; empty: it has none, and its zeros are written.
  using FindFile = std::function<std::filesystem::path(const std::string& name)>;
  SparsePipe(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, FindFile find_file);
  ~SparsePipe() override;

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  // `into` has room for more than NbdRequests::piece_max.
  Task<std::size_t> read_some(MutableByteSpan into) override;
  Task<void> write(ByteSpan bytes) override { return pipe_->write(bytes); }
  Task<void> end() override { return pipe_->end(); }

 private:
  Task<bool> leaves_hole(NbdZeros zeros);

  platform::Platform& platform_;
  std::shared_ptr<migration::Pipe> pipe_;
  FindFile find_file_;
  NbdRequests requests_;
  ByteVector rest_;  // the beginning of a piece that is not whole yet
  bool looked_ = false;
  std::filesystem::path path_;
  int file_ = -1;
};

}  // namespace dwcp::libvirt
