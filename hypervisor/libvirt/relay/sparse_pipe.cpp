#include "hypervisor/libvirt/relay/sparse_pipe.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "hypervisor/libvirt/host/as_owner.hpp"

namespace dwcp::libvirt {

bool is_hole(int file, std::uint64_t from, std::uint64_t length) {
  const off_t data = ::lseek(file, static_cast<off_t>(from), SEEK_DATA);
  if (data < 0) return errno == ENXIO;  // nothing but a hole to the file's end
  return static_cast<std::uint64_t>(data) - from >= length;
}

SparsePipe::SparsePipe(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, FindFile find_file)
    : platform_(platform), pipe_(std::move(pipe)), find_file_(std::move(find_file)) {}

SparsePipe::~SparsePipe() {
  if (file_ >= 0) ::close(file_);
}

Task<std::size_t> SparsePipe::read_some(MutableByteSpan into) {
  std::size_t size = rest_.size();
  std::copy(rest_.begin(), rest_.end(), into.begin());
  rest_.clear();
  for (;;) {
    const std::size_t count = co_await pipe_->read_some(into.subspan(size));
    if (count == 0) co_return size;
    size += count;
    std::size_t at = 0;
    while (const auto zeros = requests_.next(into.first(size), at)) {
      const bool hole = co_await leaves_hole(*zeros);
      if (hole) make_discard(into, zeros->at);
    }
    if (at == 0) continue;
    rest_.assign(into.begin() + static_cast<std::ptrdiff_t>(at), into.begin() + static_cast<std::ptrdiff_t>(size));
    co_return at;
  }
}

// Who writes to a disk waits for the answer before it writes to the same place again (NBD promises no order before), so
// what it wrote there is in the file by now.
Task<bool> SparsePipe::leaves_hole(NbdZeros zeros) {
  if (!looked_) {
    looked_ = true;
    path_ = find_file_(requests_.disk());
  }
  if (path_.empty()) co_return false;
  bool hole = false;
  const auto look = [&]() -> platform::WorkList {
    if (file_ < 0) file_ = open_as_owner(path_, O_RDONLY);
    hole = file_ >= 0 && is_hole(file_, zeros.from, zeros.length);
    return {};
  };
  co_await platform_.compute().run("zero check", look);
  co_return hole;
}

}  // namespace dwcp::libvirt
