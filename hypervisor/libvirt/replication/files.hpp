// File operations of replication. Blocking; they throw Error(storage_failed) or Error(storage_full).
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::libvirt::replicas {

namespace fs = std::filesystem;

[[noreturn]] void throw_io_error(const std::string& action, int error);

class Descriptor {
 public:
  // Takes the result of a system call, and throws if that has failed.
  Descriptor(int descriptor, const std::string& action);
  Descriptor(const fs::path& path, int flags);
  ~Descriptor();
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int get() const { return descriptor_; }
  // At the start of the file.
  void write(std::string_view bytes) const;

 private:
  int descriptor_;
  std::string action_;
};

// Unlike fs::exists(), true for a dangling link.
bool is_occupied(const fs::path& path);
std::string read_file(const fs::path& path, Bytes size_max = MiB(128));
// Sorted. A missing directory has none.
std::vector<fs::path> files_with_prefix(const fs::path& directory, const std::string& prefix);
void make_directory(const fs::path& path, unsigned mode);
void sync_path(const fs::path& path);
// Durable. Never replaces a file.
void move_file(const fs::path& from, const fs::path& to);

// The free space that replication leaves on every file system.
class SpaceReserve {
 public:
  // 0: as much as incoming migrations leave.
  explicit SpaceReserve(Bytes configured) : configured_(configured) {}
  enum class Keep : std::uint8_t { all, half };
  void require(const fs::path& directory, Bytes wanted, Keep keep = Keep::all) const;
  // How much of the reserve is in use.
  Bytes shortfall(const fs::path& directory) const;

 private:
  Bytes size_for(Bytes file_system) const;

  Bytes configured_;
};

}  // namespace dwcp::libvirt::replicas
