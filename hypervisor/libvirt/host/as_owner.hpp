// Access to files on a server that maps root to nobody (NFS's root_squash). Blocking.
#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace dwcp::libvirt {

// While it lives, this thread accesses files with the IDs of `path`'s owner, but only if root is denied `access` (R_OK,
// W_OK) to it. A missing file stands for its directory. It must not live across a co_await.
class AsOwner {
 public:
  AsOwner(const std::filesystem::path& path, int access);
  // Regardless of what root may do.
  AsOwner(uid_t user, gid_t group);
  ~AsOwner();
  AsOwner(const AsOwner&) = delete;
  AsOwner& operator=(const AsOwner&) = delete;

 private:
  void become(uid_t user, gid_t group);

  std::optional<std::pair<uid_t, gid_t>> previous_;
};

// open(2) with O_CLOEXEC. It creates files with mode 0600.
int open_as_owner(const std::filesystem::path& path, int flags);

// What precedes a command so that it runs as AsOwner would, and still reaches local files. Empty if root will do.
std::vector<std::string> owner_launcher(const std::filesystem::path& path, int access);

}  // namespace dwcp::libvirt
