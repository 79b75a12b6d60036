// Makes a guest's table from the digests of its layers.
#pragma once

#include "engine/lookup/layer_digests.hpp"
#include "engine/lookup/source_port.hpp"

namespace dwcp::lookup {

// Where a migration gets its table.
struct TableSource {
  std::vector<std::string> disks;  // the table's locations count them in this order
  std::function<Task<std::shared_ptr<const BlockTable>>()> load;
};

std::vector<std::string> disk_names(const IndexableGuest& guest);

// Both throw the storage's errors. They skip layers without digests, and delete a file that they find damaged.

// Loads all digests if they need at most `entries_max` entries. Otherwise it loads the blocks that are in the guest's
// memory now, and the edges of the segments that have most of them.
constexpr std::size_t table_entries_default = std::size_t{6} << 20;
Task<std::shared_ptr<const BlockTable>> load_table(platform::Platform& platform, Indexing& host, IndexableGuest guest,
                                                   std::size_t entries_max = table_entries_default);
// Of the guest's nonzero pages, from a sample.
Task<double> share_on_disks(platform::Platform& platform, Indexing& host, IndexableGuest guest);

}  // namespace dwcp::lookup
