#include "hypervisor/libvirt/disks/disk_users.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

void add_users(virConnectPtr connection, const std::string& vm, const std::string& xml, std::vector<DiskUser>& users) {
  const auto facts = read_domain(xml);
  if (!facts) return;
  const auto add = [&](const std::string& path, const std::string& format) {
    users.push_back({vm, path});
    // What a raw disk begins with is the guest's, and no header.
    if (format != "qcow2") return;
    for (const fs::path& file : files_beneath(path)) users.push_back({vm, file.string()});
  };
  for (const Disk& disk : facts->disks) {
    add(disk.path, disk.format);
    for (const std::string& file : disk.beneath) users.push_back({vm, file});
  }
  for (const Disk& disk : facts->volumes)
    if (const std::string path = volume_path(connection, disk.pool, disk.volume); !path.empty()) add(path, disk.format);
}

bool is_same(const fs::path& a, const fs::path& b) {
  std::error_code failed;
  struct stat one {
  }, other{};
  if (::stat(a.c_str(), &one) == 0 && ::stat(b.c_str(), &other) == 0) {
    if (S_ISBLK(one.st_mode) && S_ISBLK(other.st_mode)) return one.st_rdev == other.st_rdev;
    return one.st_dev == other.st_dev && one.st_ino == other.st_ino;
  }
  // What is not there, as on storage that is not mounted, has a name all the same.
  return fs::weakly_canonical(a, failed) == fs::weakly_canonical(b, failed);
}

}  // namespace

std::vector<DiskUser> disk_users(virConnectPtr connection, Inventory& inventory, Freshness freshness) {
  std::vector<DiskUser> users;
  for (const KnownDomain& domain : inventory.domains(connection, freshness)) {
    for (const std::string& xml : domain.definitions) add_users(connection, domain.name, xml, users);
    for (const std::string& path : domain.disk_paths) users.push_back({domain.name, path});
  }
  return users;
}

std::vector<DiskUser> disk_users(virConnectPtr connection) {
  Inventory uncached;
  return disk_users(connection, uncached, Freshness::current);
}

std::optional<DiskUser> user_of(const fs::path& path, const std::vector<DiskUser>& users) {
  const auto found =
      std::find_if(users.begin(), users.end(), [&](const DiskUser& user) { return is_same(user.path, path); });
  if (found == users.end()) return std::nullopt;
  return *found;
}

}  // namespace dwcp::libvirt
