// What this host's agent remembers of disks that travelled, across its own restarts: one small file a guest.
//   leaving   its disks are being copied to another host
//   arriving  files were made, or are written over, for a guest that comes
//   left      it went; these files are what it left, unchanged since. When it comes back they may be written over.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

enum class DiskStep : std::uint8_t { leaving = 1, arriving = 2, left = 3 };

struct RecordedFile {
  std::string path;
  bool made = false;     // it was not there before the guest came
  FileStamp stamp = {};  // with `left`
  friend bool operator==(const RecordedFile&, const RecordedFile&) = default;
};

struct DiskRecord {
  std::string vm, uuid;
  DiskStep step = DiskStep::leaving;
  std::string boot;  // of the host's kernel, as it was written
  std::vector<RecordedFile> files = {};
  std::vector<std::string> ejected = {};  // media taken out for the way, as libvirt describes their devices
  friend bool operator==(const DiskRecord&, const DiskRecord&) = default;
};

class DiskRecords {
 public:
  // Makes the folder when it is not there.
  explicit DiskRecords(std::filesystem::path folder);

  // Replaces what was known of that guest. Durable when it returns. Throws Error(storage_failed).
  void write(const DiskRecord& record);
  void erase(const std::string& uuid);
  // One that cannot be read is none: then nothing here counts as a guest's leftover.
  std::optional<DiskRecord> find(const std::string& uuid) const;
  std::vector<DiskRecord> all() const;

 private:
  std::filesystem::path file_of(const std::string& uuid) const;
  std::filesystem::path folder_;
};

std::string to_text(const DiskRecord& record);
// Errors: storage_failed.
Result<DiskRecord> parse_disk_record(const std::string& text);

}  // namespace dwcp::libvirt
