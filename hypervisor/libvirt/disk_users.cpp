#include "hypervisor/libvirt/disk_users.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "hypervisor/libvirt/domain_xml.hpp"
#include "hypervisor/libvirt/pool_volumes.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

void add_users(virConnectPtr connection, virDomainPtr domain, unsigned flags, std::vector<DiskUser>& users) {
  char* raw = virDomainGetXMLDesc(domain, flags);
  if (!raw) return;  // it ended just now
  const auto facts = read_domain(raw);
  std::free(raw);
  if (!facts) return;
  const std::string vm = virDomainGetName(domain);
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

std::vector<DiskUser> disk_users(virConnectPtr connection) {
  virDomainPtr* domains = nullptr;
  const int count = virConnectListAllDomains(connection, &domains, 0);
  if (count < 0) throw_last(Errc::hypervisor_failed, "listing this host's guests");
  std::vector<DiskUser> users;
  for (int i = 0; i < count; ++i) {
    const Domain domain(domains[i]);
    add_users(connection, domain.get(), 0, users);
    // What it will use when it starts next.
    if (virDomainIsActive(domain.get()) == 1 && virDomainIsPersistent(domain.get()) == 1)
      add_users(connection, domain.get(), VIR_DOMAIN_XML_INACTIVE, users);
  }
  std::free(domains);
  return users;
}

std::optional<DiskUser> user_of(const fs::path& path, const std::vector<DiskUser>& users) {
  const auto found =
      std::find_if(users.begin(), users.end(), [&](const DiskUser& user) { return is_same(user.path, path); });
  if (found == users.end()) return std::nullopt;
  return *found;
}

}  // namespace dwcp::libvirt
