// A modelled disk as the bytes that replication moves. Each 4 KiB page is a function of guest, disk, position and write
// number, so only the numbers are stored.
#pragma once

#include "engine/base/bytes.hpp"
#include "hypervisor/model/disk.hpp"

namespace dwcp::model {

class ReplicaImage {
 public:
  ReplicaImage(const std::string& uuid, const DiskConfig& config, DiskImage blocks, Bytes size);

  // A block whose pages are from different writes holds DiskImage::torn.
  const DiskImage& blocks() const { return blocks_; }
  Bytes block_size() const { return page_size * pages_per_block_; }
  Bytes size() const { return size_; }
  Bytes allocated() const { return block_size() * nonzero_blocks_; }
  // Durable. Precondition: whole blocks, and no more than blocks() has.
  void resize(Bytes size);

  // Both throw Error(bad_value) unless the range consists of whole pages of the disk.
  void read(std::uint64_t offset, MutableByteSpan into) const;
  // Empty `data`: zeros. Bytes that the guest cannot have written at this position make the page torn.
  void write(std::uint64_t offset, std::uint64_t length, ByteSpan data);
  void flush() { flushed_.clear(); }
  // Each page written since flush() is kept, lost or torn.
  void lose_unflushed(Random& random);
  // Damages the last page, without counting as a change.
  void corrupt();
  // The next read() has a wrong bit.
  void misread_once() { misread_ = true; }
  // They stand for a file's inode and modification time.
  std::uint64_t file() const { return file_; }
  std::uint64_t changes() const { return changes_; }
  void move_to_new_file() { ++file_; }

 private:
  void check_range(std::uint64_t offset, std::uint64_t length) const;
  std::uint32_t number_at(std::uint64_t page) const;
  void set_block(std::uint64_t block, std::uint32_t number);
  void set_number(std::uint64_t page, std::uint32_t number);
  void generate(std::uint64_t page, std::uint32_t number, MutableByteSpan into) const;
  std::uint32_t recognize(std::uint64_t page, ByteSpan bytes) const;

  std::uint64_t seed_, initial_seed_, pages_per_block_;
  bool compressible_;
  DiskImage blocks_;
  Bytes size_;
  std::uint64_t nonzero_blocks_, file_ = 1, changes_ = 1;
  mutable bool misread_ = false;
  std::map<std::uint64_t, Writes> mixed_;           // by block: the numbers of its pages, if they differ
  std::map<std::uint64_t, std::uint32_t> flushed_;  // by page: the durable number, if it was written since
};

// By disk name.
using ReplicaImages = std::map<std::string, ReplicaImage>;
std::uint64_t digest_of(const ReplicaImages& images);

}  // namespace dwcp::model
