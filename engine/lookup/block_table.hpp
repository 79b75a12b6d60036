// The source's table from keys to locations, for one migration. An entry may be stale or missing. Pure.
#pragma once

#include "engine/lookup/sorted_run.hpp"

namespace dwcp::lookup {

// The table holds only the top 32 bits of an edge.
constexpr unsigned edge_bits_dropped = key_bits - 32;
constexpr Key short_edge(Key edge) { return edge >> edge_bits_dropped << edge_bits_dropped; }

// Const members may run on several threads at once. The first location of a key stays.
class BlockTable {
 public:
  static constexpr Bytes size_per_entry{16};

  explicit BlockTable(std::size_t capacity);

  // Entries that do not fit are dropped.
  void insert(std::span<const Entry> entries);
  std::size_t room() const { return capacity_ - size_; }

  // For disks that exceed the table: want() enters keys without a location, and fill() locates only those.
  void want(std::span<const Key> keys);
  bool may_want(Key key) const { return (filter_[filter_word(key)] & filter_bits(key)) == filter_bits(key); }
  // Whether the key was wanted, and had no location.
  bool fill(Entry entry);

  // `nowhere` for a key without a location, and for 0.
  std::vector<Location> find(std::span<const Key> keys) const;

 private:
  static constexpr Location unlocated = (Location{1} << key_bits) - 1;

  static std::uint64_t filter_bits(Key key) {
    return std::uint64_t{1} << (key & 63) | std::uint64_t{1} << (key >> 6 & 63) | std::uint64_t{1} << (key >> 12 & 63);
  }
  std::size_t filter_word(Key key) const { return (key >> edge_bits_dropped) * filter_.size() >> 32; }
  std::size_t home_of(Key key) const { return (key >> edge_bits_dropped) * homes_ >> 32; }
  // The slot with this key, a free one, or a slot with another key if the search was too long.
  std::size_t slot_of(Key key) const;

  const std::size_t capacity_, homes_;
  std::size_t size_ = 0;
  Entries slots_;
  std::vector<std::uint64_t> filter_ = {0};  // a Bloom filter of the wanted keys, which fits a CPU cache better
};

}  // namespace dwcp::lookup
