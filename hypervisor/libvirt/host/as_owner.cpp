#include "hypervisor/libvirt/host/as_owner.hpp"

#include <fcntl.h>
#include <sys/fsuid.h>
#include <sys/stat.h>

#include <cerrno>

namespace dwcp::libvirt {
namespace {

std::optional<std::pair<uid_t, gid_t>> owner_if_denied(std::filesystem::path path, int access) {
  if (::getuid() != 0 || ::access(path.c_str(), access) == 0) return std::nullopt;
  if (errno == ENOENT) {
    path = path.parent_path();
    if (::access(path.c_str(), access) == 0) return std::nullopt;
  }
  struct stat status {};
  if (errno != EACCES || ::stat(path.c_str(), &status) != 0) return std::nullopt;
  return std::pair(status.st_uid, status.st_gid);
}

}  // namespace

AsOwner::AsOwner(const std::filesystem::path& path, int access) {
  if (const auto owner = owner_if_denied(path, access)) become(owner->first, owner->second);
}

AsOwner::AsOwner(uid_t user, gid_t group) { become(user, group); }

void AsOwner::become(uid_t user, gid_t group) {
  previous_ = {static_cast<uid_t>(::setfsuid(user)), static_cast<gid_t>(::setfsgid(group))};
}

AsOwner::~AsOwner() {
  if (previous_) become(previous_->first, previous_->second);
}

int open_as_owner(const std::filesystem::path& path, int flags) {
  const AsOwner owner(path, (flags & O_ACCMODE) == O_RDONLY ? R_OK : W_OK);
  return ::open(path.c_str(), flags | O_CLOEXEC, 0600);
}

std::vector<std::string> owner_launcher(const std::filesystem::path& path, int access) {
  const auto owner = owner_if_denied(path, access);
  if (!owner) return {};
  return {"setpriv",
          "--reuid=" + std::to_string(owner->first),
          "--regid=" + std::to_string(owner->second),
          "--clear-groups",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override"};
}

}  // namespace dwcp::libvirt
