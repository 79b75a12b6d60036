// Many reads at once, with Linux AIO. Blocking and thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

// Of offsets, sizes and addresses.
constexpr std::size_t direct_alignment = 4096;

struct FileRead {
  int descriptor;
  std::uint64_t offset;
  MutableByteSpan into;  // what lies past the file's end reads as zeros
};
// Throws Error(storage_failed), but only after all reads have ended.
void read_all(std::span<const FileRead> reads);

// Aligned buffers that are reused, because faulting in new memory costs more CPU time than reading into it.
class ReadBuffers : public std::enable_shared_from_this<ReadBuffers> {
 public:
  std::shared_ptr<std::byte> acquire(std::size_t size);

 private:
  using Block = std::shared_ptr<std::byte>;
  void release(std::size_t size, Block block);

  std::mutex mutex_;
  std::map<std::size_t, std::vector<Block>> free_;  // by size
  std::size_t free_size_ = 0;
};

}  // namespace dwcp::libvirt
