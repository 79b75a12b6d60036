#include "hypervisor/libvirt/lookups/direct_reads.hpp"

#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>

#include "engine/base/assert.hpp"
#include "hypervisor/libvirt/replication/files.hpp"

namespace dwcp::libvirt {
namespace {

constexpr std::size_t queue_depth = 64, free_size_max = MiB(64).value, huge_page = MiB(2).value;

class AioQueue {
 public:
  AioQueue() {
    if (::syscall(SYS_io_setup, queue_depth, &context_) != 0)
      replicas::throw_io_error("setting up asynchronous I/O (see fs.aio-max-nr)", errno);
  }
  ~AioQueue() { ::syscall(SYS_io_destroy, context_); }
  AioQueue(const AioQueue&) = delete;
  AioQueue& operator=(const AioQueue&) = delete;

  // Returns 0, or the errno of a failed read.
  int run(std::span<const FileRead> reads) {
    error_ = 0;
    for (std::size_t submitted = 0, ended = 0; ended < submitted || (error_ == 0 && submitted < reads.size());) {
      if (error_ == 0) submitted += submit(reads, submitted, std::min(reads.size(), ended + queue_depth));
      const std::size_t open = submitted - ended;
      ended += reap(reads, submitted == reads.size() ? open : (open + 1) / 2);
    }
    return error_;
  }

 private:
  std::size_t submit(std::span<const FileRead> reads, std::size_t first, std::size_t end) {
    std::array<iocb, queue_depth> calls{};
    std::array<iocb*, queue_depth> list{};
    for (std::size_t at = first; at < end; ++at) {
      iocb& call = calls.at(at - first);
      call.aio_data = at;
      call.aio_lio_opcode = IOCB_CMD_PREAD;
      call.aio_fildes = static_cast<std::uint32_t>(reads[at].descriptor);
      call.aio_buf = reinterpret_cast<std::uintptr_t>(reads[at].into.data());
      call.aio_nbytes = reads[at].into.size();
      call.aio_offset = static_cast<std::int64_t>(reads[at].offset);
      list.at(at - first) = &call;
    }
    const long count = ::syscall(SYS_io_submit, context_, end - first, list.data());
    if (count < 0) error_ = errno;
    return static_cast<std::size_t>(std::max(count, 0L));
  }

  std::size_t reap(std::span<const FileRead> reads, std::size_t least) {
    std::array<io_event, queue_depth> events{};
    const long count = ::syscall(SYS_io_getevents, context_, least, events.size(), events.data(), nullptr);
    DWCP_ASSERT(count >= 0 || errno == EINTR, errno);
    const auto ended = std::span(events).first(static_cast<std::size_t>(std::max(count, 0L)));
    for (const io_event& event : ended)
      if (event.res < 0)
        error_ = static_cast<int>(-event.res);
      else
        std::ranges::fill(reads[event.data].into.subspan(static_cast<std::size_t>(event.res)), std::byte{0});
    return ended.size();
  }

  aio_context_t context_ = 0;
  int error_ = 0;
};

std::shared_ptr<std::byte> map_block(std::size_t size) {
  const std::size_t alignment = std::min(size, huge_page), mapped = size + alignment;
  void* const start = ::mmap(nullptr, mapped, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (start == MAP_FAILED) replicas::throw_io_error("allocating a read buffer", errno);
  void* block = start;
  std::size_t space = mapped;
  std::align(alignment, size, block, space);
  if (size >= huge_page) ::madvise(block, size, MADV_HUGEPAGE);  // the kernel pins fewer pages for a read
  return {static_cast<std::byte*>(block), [start, mapped](std::byte*) { ::munmap(start, mapped); }};
}

}  // namespace

void read_all(std::span<const FileRead> reads) {
  thread_local AioQueue queue;  // destroying one waits for an RCU grace period
  if (const int error = queue.run(reads)) replicas::throw_io_error("reading an image", error);
}

std::shared_ptr<std::byte> ReadBuffers::acquire(std::size_t size) {
  size = std::bit_ceil(std::max(size, direct_alignment));
  Block block;
  if (const std::scoped_lock lock(mutex_); !free_[size].empty()) {
    block = std::move(free_[size].back());
    free_[size].pop_back();
    free_size_ -= size;
  }
  if (!block) block = map_block(size);
  return {block.get(), [weak = weak_from_this(), size, block](std::byte*) {
            if (const auto self = weak.lock()) self->release(size, block);
          }};
}

void ReadBuffers::release(std::size_t size, Block block) {
  const std::scoped_lock lock(mutex_);
  if (free_size_ + size > free_size_max) return;
  free_size_ += size;
  free_[size].push_back(std::move(block));
}

}  // namespace dwcp::libvirt
