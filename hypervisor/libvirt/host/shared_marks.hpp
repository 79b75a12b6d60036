// How two hosts find out whether a disk's file is the same one for both: the source puts a small file of a random name
// beside it, and the destination looks whether it is there under the same path. Nothing is written into a disk.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

// Of a mark's name; 16 hexadecimal digits follow.
inline constexpr std::string_view mark_prefix = ".dwcp-seen-";

// The marks of one migration: removed when this ends, and by the next life of an agent that could not.
class SharedMarks {
 public:
  // Puts marks beside the files among `disks`, and says in each whether it could. `random`: 16 hexadecimal digits.
  // `record`: a folder of this agent's own, where it is kept which marks exist.
  SharedMarks(std::vector<Disk>& disks, const std::string& random, const std::filesystem::path& record);
  ~SharedMarks();
  SharedMarks(const SharedMarks&) = delete;
  SharedMarks& operator=(const SharedMarks&) = delete;

  // Once the destination has looked. Blocks, as all of this does; the destructor does it where nobody did.
  void remove();

  // Where a mark is gone that this did not remove: the destination may have missed it. Empty: all are there.
  std::filesystem::path missing() const;

  // Those that a former life left.
  static void remove_left(const std::filesystem::path& record);

 private:
  std::vector<std::filesystem::path> marks_;
  std::filesystem::path record_;
};

enum class Sharing {
  one,    // both hosts reach the same storage
  apart,  // each has its own
  unknown
};

// At the destination: whether `disk`, a file, is the same one here. `path`: where it lies when links are followed.
Sharing look_for_mark(const Disk& disk, const std::filesystem::path& path);

// What is seen of a file; nothing where there is none.
FileStamp stamp_of(const std::filesystem::path& file);
// The kind of the network's or cluster's file system that holds `path` ("nfs"); empty where it is one host's own.
std::string network_file_system(const std::filesystem::path& path);

}  // namespace dwcp::libvirt
