#include "hypervisor/libvirt/host/room.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>

namespace dwcp::libvirt {
namespace {

constexpr Bytes kept_most = GiB(10);
constexpr std::uint64_t kept_share = 20;      // one part in so many
constexpr std::uint64_t qcow2_tables = 4096;  // one byte for so many of the disk: tables and reference counts, ample
constexpr Bytes qcow2_header = MiB(1);
// The other host says how large a disk is; sums of as many as it may name stay in range.
constexpr Bytes beyond_any_disk = Bytes(std::uint64_t{1} << 50);

Bytes still_wanted(const Claim& claim) {
  return claim.grows_to > claim.has ? std::min(claim.grows_to - claim.has, beyond_any_disk) : Bytes(0);
}

}  // namespace

FileSystemRoom room_at(const std::filesystem::path& folder) {
  struct statvfs space {};
  struct stat seen {};
  if (::statvfs(folder.c_str(), &space) != 0 || ::stat(folder.c_str(), &seen) != 0 || !S_ISDIR(seen.st_mode)) return {};
  const std::uint64_t block = space.f_frsize;
  return {.id = seen.st_dev, .size = Bytes(space.f_blocks * block), .left = Bytes(space.f_bavail * block)};
}

Bytes kept_free(Bytes size) { return std::min(size / kept_share, kept_most); }

Bytes needed(const Disk& disk, bool overcommit) {
  if (overcommit) return disk.allocation;
  if (disk.format != "qcow2" || disk.capacity > beyond_any_disk) return disk.capacity;
  return disk.capacity + disk.capacity / qcow2_tables + qcow2_header;
}

Bytes taken(const std::filesystem::path& file) {
  struct stat seen {};
  if (::stat(file.c_str(), &seen) != 0) return Bytes(0);
  return Bytes(static_cast<std::uint64_t>(seen.st_blocks) * 512);
}

std::string room_objection(const std::vector<Claim>& coming, const std::vector<Claim>& others,
                           const std::map<std::filesystem::path, FileSystemRoom>& rooms) {
  struct Sum {
    Bytes wanted{0}, promised{0};
    std::string disks;
  };
  std::map<std::uint64_t, Sum> sums;
  const auto room_of = [&](const Claim& claim) -> const FileSystemRoom& { return rooms.at(claim.path.parent_path()); };
  for (const Claim& claim : coming) {
    Sum& sum = sums[room_of(claim).id];
    sum.wanted += still_wanted(claim);
    sum.disks += (sum.disks.empty() ? "" : " and ") + claim.disk;
  }
  for (const Claim& claim : others)
    if (const auto sum = sums.find(room_of(claim).id); sum != sums.end()) sum->second.promised += still_wanted(claim);
  for (const Claim& claim : coming) {
    const FileSystemRoom& room = room_of(claim);
    const Sum& sum = sums[room.id];
    const Bytes spoken_for = kept_free(room.size) + sum.promised;
    if (sum.wanted + spoken_for <= room.left) continue;
    return sum.disks + " may grow by " + to_string(sum.wanted) + "; " + claim.path.parent_path().string() + " has " +
           to_string(room.left) + " left, of which " + to_string(kept_free(room.size)) + " are kept free" +
           (sum.promised.value > 0 ? " and " + to_string(sum.promised) + " are reserved for incoming guests" : "");
  }
  return {};
}

}  // namespace dwcp::libvirt
