// A sparse set of a disk's 4 KiB blocks: at most 36 MiB per TiB.
#pragma once

#include <bitset>
#include <map>
#include "engine/replication/port.hpp"

namespace dwcp::replication {

constexpr std::uint64_t block_size = page_size.value;

constexpr std::uint64_t round_up(std::uint64_t value, std::uint64_t unit) { return (value + unit - 1) / unit * unit; }

class BlockSet {
 public:
  // These two affect every block that `extent` touches. The second returns whether one was in the set.
  void add(Extent extent);
  bool remove(Extent extent);
  // Removes and returns the lowest blocks.
  std::vector<Extent> take(std::size_t blocks_max);
  // The first runs of at least `length_min` bytes from `offset` on, cut off `span` bytes after the start of the first.
  std::vector<Extent> runs(std::uint64_t offset, std::uint64_t span, std::uint64_t length_min) const;

  bool empty() const { return count_ == 0; }
  Bytes size() const { return Bytes(count_ * block_size); }

 private:
  static constexpr std::uint64_t group_size = 4096;
  using Bits = std::bitset<group_size>;
  // The bits of a group that `extent` touches.
  static Bits mask_of(std::uint64_t group, Extent extent);

  std::map<std::uint64_t, Bits> groups_;
  std::uint64_t count_ = 0;
};

}  // namespace dwcp::replication
