#include "hypervisor/libvirt/host/shared_marks.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "hypervisor/libvirt/host/as_owner.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view mark_text =
    "dwcp looks by this file whether another host has this folder, too. It may go.\n";

// Does `act` as this process's user, then as those that own the folder and what lies in it, until it succeeds.
template <class Act>
bool by_somebody(const fs::path& folder, const fs::path& neighbour, Act act) {
  if (act()) return true;
  for (const fs::path& of : {folder, neighbour}) {
    struct stat owner {};
    if (::stat(of.c_str(), &owner) != 0 || owner.st_uid == geteuid()) continue;
    const AsOwner as(owner.st_uid, owner.st_gid);
    if (act()) return true;
  }
  return false;
}

bool write_mark(const fs::path& mark) {
  const int file = ::open(mark.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  if (file < 0) return false;
  // An empty one says as much: where the file system is full, the disk is still shared or not.
  [[maybe_unused]] const auto written = ::write(file, mark_text.data(), mark_text.size());
  ::close(file);
  return true;
}

void remove_mark(const fs::path& mark) {
  by_somebody(mark.parent_path(), mark, [&] { return ::unlink(mark.c_str()) == 0 || errno == ENOENT; });
}

std::uint64_t mount_of(const fs::path& path) {
  struct statx seen {};
  if (::statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, STATX_MNT_ID, &seen) != 0) return 0;
  return seen.stx_mnt_id;
}

// A single file can be mounted over another (containers do it): then its folder says nothing about it.
bool belongs_to_folder(const fs::path& file) { return mount_of(file) == mount_of(file.parent_path()); }

struct Magic {
  std::uint64_t number;
  const char* name;
};
// linux/magic.h has some of them. FUSE may be local; that it is not cannot be told from here.
constexpr std::array magics{Magic{0x6969, "nfs"},       Magic{0xff534d42, "cifs"},   Magic{0xfe534d42, "cifs"},
                            Magic{0x00c36400, "ceph"},  Magic{0x65735546, "fuse"},   Magic{0x01161970, "gfs2"},
                            Magic{0x7461636f, "ocfs2"}, Magic{0x0bd00bd0, "lustre"}, Magic{0x47504653, "gpfs"},
                            Magic{0x5346414f, "afs"},   Magic{0x19830326, "beegfs"}, Magic{0x01021997, "9p"},
                            Magic{0x786f4256, "vboxsf"}};

// A file that both hosts' kernels fetch from a server, and that cannot be told from the source's: the same number in
// its file system, no smaller, and written no less lately than the one that the guest uses.
bool looks_the_same(const Disk& disk, const fs::path& path) {
  const FileStamp here = stamp_of(path);
  return !disk.network.empty() && network_file_system(path) == disk.network && here.inode != 0 &&
         here.inode == disk.stamp.inode && here.size >= disk.stamp.size && here.modified_ns >= disk.stamp.modified_ns;
}

}  // namespace

SharedMarks::SharedMarks(std::vector<Disk>& disks, const std::string& random, const fs::path& record)
    : record_(record / random) {
  const std::string name = std::string(mark_prefix) + random;
  for (Disk& disk : disks) {
    if (!disk.file || disk.use == DiskUse::read_only) continue;
    std::error_code failed;
    const fs::path file = fs::canonical(disk.path, failed);
    if (failed || !belongs_to_folder(file)) continue;
    const fs::path mark = file.parent_path() / name;
    if (std::find(marks_.begin(), marks_.end(), mark) == marks_.end()) {
      // Known before it exists, so that no crash leaves one that nobody knows.
      fs::create_directories(record, failed);
      std::ofstream(record_, std::ios::app) << mark.string() << '\n' << std::flush;
      if (!by_somebody(mark.parent_path(), file, [&] { return write_mark(mark); })) continue;
      marks_.push_back(mark);
    }
    disk.mark = name;
  }
}

SharedMarks::~SharedMarks() { remove(); }

void SharedMarks::remove() {
  if (record_.empty()) return;
  for (const fs::path& mark : marks_) remove_mark(mark);
  marks_.clear();
  std::error_code ignored;
  fs::remove(record_, ignored);
  record_.clear();
}

fs::path SharedMarks::missing() const {
  for (const fs::path& mark : marks_) {
    struct stat seen {};
    if (::stat(mark.c_str(), &seen) != 0) return mark;
  }
  return {};
}

// Only what is recorded: in a folder that hosts share, another one's migration may need its mark just now.
void SharedMarks::remove_left(const fs::path& record) {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(record, ignored)) {
    std::ifstream lines(entry.path());
    for (std::string line; std::getline(lines, line);) {
      const fs::path mark(line);
      if (mark.is_absolute() && mark.filename().string().starts_with(mark_prefix)) remove_mark(mark);
    }
    lines.close();
    fs::remove(entry.path(), ignored);
  }
}

Sharing look_for_mark(const Disk& disk, const fs::path& path) {
  if (disk.mark.empty()) return looks_the_same(disk, path) ? Sharing::one : Sharing::unknown;
  struct stat seen {};
  if (::stat((path.parent_path() / disk.mark).c_str(), &seen) == 0) return Sharing::one;
  if (errno != ENOENT && errno != ENOTDIR) return Sharing::unknown;
  std::error_code ignored;
  return fs::exists(path, ignored) && !belongs_to_folder(path) ? Sharing::unknown : Sharing::apart;
}

FileStamp stamp_of(const fs::path& file) {
  struct statx seen {};
  // NFS caches attributes for up to a minute, during which another host may write to the file.
  if (::statx(AT_FDCWD, file.c_str(), AT_STATX_FORCE_SYNC, STATX_INO | STATX_SIZE | STATX_MTIME, &seen) != 0) return {};
  return {.inode = seen.stx_ino,
          .size = Bytes(seen.stx_size),
          .modified_ns = std::int64_t{seen.stx_mtime.tv_sec} * 1'000'000'000 + seen.stx_mtime.tv_nsec};
}

std::string network_file_system(const fs::path& path) {
  struct statfs seen {};
  if (::statfs(path.c_str(), &seen) != 0) return {};
  const auto found = std::find_if(magics.begin(), magics.end(), [&](const Magic& magic) {
    return magic.number == (static_cast<std::uint64_t>(seen.f_type) & 0xffffffff);
  });
  return found == magics.end() ? "" : found->name;
}

}  // namespace dwcp::libvirt
