// Finds locations by their keys. What exceeds a fixed amount of memory is in files. An entry may be stale or missing.
#pragma once

#include "engine/lookup/sorted_run.hpp"
#include "engine/platform/mutex.hpp"

namespace dwcp::lookup {

inline const std::string index_directory = "lookup";

// Calls may overlap. Storage errors are thrown.
class BlockIndex {
 public:
  static constexpr std::size_t resident_default = std::size_t{4} << 20;  // entries: 48 MiB

  BlockIndex(platform::Platform& platform, platform::Storage& storage, std::size_t resident_max = resident_default)
      : platform_(platform), storage_(storage), resident_max_(resident_max), mutex_(platform, platform.control()) {}

  // They are found after publish(), and dropped while far too many wait for it.
  void add(const Entries& entries);
  bool has_unpublished() const { return !unpublished_.empty(); }
  bool needs_publishing() const { return unpublished_.size() >= resident_max_ / 16; }
  Task<void> publish();
  // Publishes, and merges the files, so that a lookup reads one of them.
  Task<void> compact();

  // `nowhere` for a key that is not in the index, and for 0.
  Task<std::vector<Location>> find(std::vector<Key> keys);

  // Replaces the file atomically.
  Task<void> save(std::string name);
  Task<void> load(std::string name);

 private:
  using Run = std::shared_ptr<SortedRun>;

  Task<Run> create_scratch();
  Task<void> spill();
  Task<void> merge_into(Run merged);

  platform::Platform& platform_;
  platform::Storage& storage_;
  const std::size_t resident_max_;
  platform::Mutex mutex_;  // of the last two
  Entries unpublished_;
  std::shared_ptr<Entries> resident_ = std::make_shared<Entries>();  // sorted
  std::vector<Run> runs_;
};

}  // namespace dwcp::lookup
