// Makes a guest's table from the digests of its layers.
#pragma once

#include <map>

#include "engine/lookup/layer_digests.hpp"
#include "engine/lookup/source_port.hpp"

namespace dwcp::lookup {

// Where a migration gets its table.
struct TableSource {
  std::vector<std::string> disks;  // the table's locations count them in this order
  std::function<Task<std::shared_ptr<const BlockTable>>()> load;
  // The share of the guest's present memory that a table finds, by a sample; may be null.
  std::function<Task<double>(std::shared_ptr<const BlockTable>)> measure = {};
};

// Where a sample of a guest's nonzero pages was found.
struct LocatedSample {
  struct Segments {
    DigestSummary summary;  // the offsets are valid only in a file with this header
    std::vector<std::uint64_t> offsets;
  };
  double share = 0;
  std::map<std::string, Segments> by_file = {};
};

std::vector<std::string> disk_names(const IndexableGuest& guest);

// Both throw the storage's errors. They skip layers without digests, and delete a file that they find damaged.

// Loads all digests if they need at most `entries_max` entries. Otherwise it loads the blocks that are in the guest's
// memory now, and the edges of the segments that have most of them. With over four times as many digests, it reads
// only the segments of `sample`, provided that they still hold most of the memory.
constexpr std::size_t table_entries_default = std::size_t{6} << 20;
Task<std::shared_ptr<const BlockTable>> load_table(platform::Platform& platform, Indexing& host, IndexableGuest guest,
                                                   LocatedSample sample,
                                                   std::size_t entries_max = table_entries_default);
Task<LocatedSample> locate_sample(platform::Platform& platform, Indexing& host, IndexableGuest guest);

// For TableSource::measure.
Task<double> measure_table(Indexing& host, VmId vm, std::shared_ptr<const BlockTable> table);

}  // namespace dwcp::lookup
