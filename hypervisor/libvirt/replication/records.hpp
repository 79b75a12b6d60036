// Which files on this host belong to replicas, and which are preserved. A file is recorded before it is created or
// renamed, and only recorded files are deleted. Each record has a checksum and a second copy, and throws
// Error(storage_failed) if both copies are damaged. Blocking.
#pragma once

#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

struct RecordedImage {
  Disk disk;  // target (the image's name, which may be a retired one), path, format, capacity and encryption
  std::string identity = {};
  std::string renamed = {};  // its path after promotion or preservation; empty: it stays in place
};

struct ImageRecord {
  std::string vm = {}, uuid = {};
  std::vector<RecordedImage> images = {};
  bool renaming = false;  // a promotion or preservation has begun and not ended
  std::int64_t time = 0;  // of the preservation, in Unix seconds
};
// Null if there is none.
RecordedImage* find_image(ImageRecord& record, const std::string& target);

// A missing record is an empty one.
ImageRecord load_record(const fs::path& file);
void store_record(const fs::path& file, const ImageRecord& record);
void erase_record(const fs::path& file);

// Throws Error(bad_value) unless `uuid` is one.
fs::path replica_record(const Context& context, const std::string& uuid);
// Of the copy that a failover promotes while the replica stays.
fs::path copy_record(const Context& context, const std::string& uuid);
fs::path preserved_record(const Context& context, const ImageRecord& record);
std::vector<std::string> replica_uuids(const Context& context);
// Oldest first. Of all guests if `uuid` is empty.
std::vector<ImageRecord> preserved_records(const Context& context, const std::string& uuid);

}  // namespace dwcp::libvirt::replicas
