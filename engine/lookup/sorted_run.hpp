// Index entries in a file, sorted by key. Only the first key of each 4 KiB is held in memory.
#pragma once

#include "engine/lookup/keys.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::lookup {

class Entry {
 public:
  Entry() = default;
  Entry(Key key, Location location)
      : high_(static_cast<std::uint32_t>(key >> 16)),
        middle_(static_cast<std::uint32_t>(key << 16 | location >> 32)),
        low_(static_cast<std::uint32_t>(location)) {}
  Key key() const { return Key{high_} << 16 | middle_ >> 16; }
  Location location() const { return Location{middle_ & 0xffff} << 32 | low_; }

 private:
  std::uint32_t high_ = 0, middle_ = 0, low_ = 0;
};
using Entries = std::vector<Entry>;

// Keeps one entry of each key.
void sort_unique(Entries& entries);
// Terminates for entries in any order, as a damaged file has them.
Location find_in(std::span<const Entry> sorted, Key key);

class SortedRun {
 public:
  // Of a file that finish() has completed. Throws Error(checksum_mismatch) for any other.
  static Task<std::shared_ptr<SortedRun>> open(std::shared_ptr<platform::File> file);
  // A new, empty one.
  explicit SortedRun(std::shared_ptr<platform::File> file) : file_(std::move(file)) {}

  std::uint64_t size() const { return size_; }
  // The entries outlive the call, and their keys ascend from the last one.
  Task<void> append(std::span<const Entry> entries);
  Task<void> finish();

  // The entries with keys from `first` up to, but without, `end`.
  Task<Entries> read(Key first, Key end) const;

 private:
  std::shared_ptr<platform::File> file_;
  std::uint64_t size_ = 0;
  std::vector<Key> fences_;
};

}  // namespace dwcp::lookup
