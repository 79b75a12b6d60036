// Whether disks that arrive fit: what they may grow to counts, not what they hold today, and other guests' disks on the
// same file system are not to run out of room.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {

struct FileSystemRoom {
  std::uint64_t id = 0;  // equal for folders of one file system
  Bytes size{0}, left{0};
};
// Of the file system that holds `folder`; size 0: there is no such folder.
FileSystemRoom room_at(const std::filesystem::path& folder);

// Stays free for what else the host writes.
Bytes kept_free(Bytes size);
// What a file of that disk takes at most. With `overcommit`: what it takes now.
Bytes needed(const Disk& disk, bool overcommit);
// What a file takes on its file system; 0: there is none.
Bytes taken(const std::filesystem::path& file);

// One file that is being filled, or is to be.
struct Claim {
  std::string disk;  // for people: "disk vda (/images/web-1.raw)"
  std::filesystem::path path;
  Bytes grows_to{0};
  Bytes has{0};
};
// Empty: `coming` fits beside the claims of `others`, guests that are on their way here as well. Else what does not.
std::string room_objection(const std::vector<Claim>& coming, const std::vector<Claim>& others,
                           const std::map<std::filesystem::path, FileSystemRoom>& rooms);

}  // namespace dwcp::libvirt
