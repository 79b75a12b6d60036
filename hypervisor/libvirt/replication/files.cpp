#include "hypervisor/libvirt/replication/files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"
#include "hypervisor/libvirt/host/room.hpp"

namespace dwcp::libvirt::replicas {

void throw_io_error(const std::string& action, int error) {
  throw Error(error == ENOSPC || error == EDQUOT ? Errc::storage_full : Errc::storage_failed,
              action + ": " + std::strerror(error) +
                  (error == EROFS ? "; add the directory to ReadWritePaths (systemctl edit dwcp-agent)" : ""));
}

Descriptor::Descriptor(int descriptor, const std::string& action) : descriptor_(descriptor), action_(action) {
  if (descriptor_ < 0) throw_io_error(action, errno);
}

Descriptor::Descriptor(const fs::path& path, int flags) : Descriptor(open_as_owner(path, flags), path.native()) {}

Descriptor::~Descriptor() { ::close(descriptor_); }

void Descriptor::write(std::string_view bytes) const {
  for (off_t offset = 0; !bytes.empty();) {
    const ssize_t written = ::pwrite(descriptor_, bytes.data(), bytes.size(), offset);
    if (written < 0) throw_io_error(action_, errno);
    offset += written;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

bool is_occupied(const fs::path& path) { return fs::exists(fs::symlink_status(path)); }

std::string read_file(const fs::path& path, Bytes size_max) {
  const AsOwner owner(path, R_OK);
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  if (!file) throw_io_error("reading " + path.string(), errno);
  const auto size = static_cast<std::size_t>(file.tellg());
  if (size > size_max.value)
    throw Error(Errc::storage_failed, path.string() + " is larger than the limit of " + to_string(size_max));
  std::string bytes(size, '\0');
  if (!file.seekg(0).read(bytes.data(), std::ssize(bytes))) throw_io_error("reading " + path.string(), EIO);
  return bytes;
}

std::vector<fs::path> files_with_prefix(const fs::path& directory, const std::string& prefix) {
  std::vector<fs::path> files;
  const AsOwner owner(directory, R_OK);
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(directory, missing))
    if (entry.path().filename().string().starts_with(prefix)) files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

void make_directory(const fs::path& path, unsigned mode) {
  if (fs::is_directory(path)) return;
  const fs::path parent = fs::absolute(path).parent_path();
  make_directory(parent, 0711);
  const AsOwner owner(parent, W_OK);
  std::error_code error;
  fs::create_directory(path, error);
  if (error) throw_io_error("creating " + path.string(), error.value());
  fs::permissions(path, static_cast<fs::perms>(mode));
  sync_path(parent);
}

void sync_path(const fs::path& path) {
  const Descriptor file(path, O_RDONLY);
  if (::fsync(file.get()) != 0 && errno != EINVAL) throw_io_error("syncing " + path.string(), errno);
}

void move_file(const fs::path& from, const fs::path& to) {
  const std::string action = "renaming " + from.string() + " to " + to.string();
  const AsOwner owner(to.parent_path(), W_OK);
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) != 0) {
    if (errno != EINVAL) throw_io_error(action, errno);
    if (is_occupied(to)) throw_io_error(action, EEXIST);  // NFS and older ZFS lack the flag
    fs::rename(from, to);
  }
  sync_path(to.parent_path());
}

Bytes SpaceReserve::size_for(Bytes file_system) const {
  return configured_.value > 0 ? configured_ : kept_free(file_system);
}

Bytes SpaceReserve::shortfall(const fs::path& directory) const {
  const FileSystemRoom space = room_at(directory);
  return std::max(size_for(space.size), space.left) - space.left;
}

void SpaceReserve::require(const fs::path& directory, Bytes wanted, Keep keep) const {
  const FileSystemRoom space = room_at(directory);
  if (space.size.value == 0) throw_io_error(directory.string(), ENOENT);
  Bytes reserve = size_for(space.size);
  if (keep == Keep::half) reserve = Bytes(reserve.value / 2);
  if (space.left >= reserve && space.left - reserve >= wanted) return;
  throw Error(Errc::storage_full, directory.string() + " has " + to_string(space.left) + " free; replication needs " +
                                      to_string(wanted) + " and leaves " + to_string(reserve) +
                                      " unused (libvirt.replication.reserve)");
}

}  // namespace dwcp::libvirt::replicas
