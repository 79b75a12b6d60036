#include "hypervisor/libvirt/replication/disk_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <fstream>

#include "engine/replication/stopped_errors.hpp"
#include "hypervisor/libvirt/host/image_header.hpp"
#include "hypervisor/libvirt/host/objections.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr std::size_t disk_files_max = 256;
constexpr off_t qemu_write_lock = 101;  // block/file-posix.c: RAW_LOCK_PERM_BASE plus the bit of BLK_PERM_WRITE
// docs/interop/qcow2.txt of QEMU.
constexpr std::size_t qcow2_version_at = 4, qcow2_incompatible_at = 72;
constexpr std::uint64_t qcow2_external_data = 4;

[[noreturn]] void refuse_stopped(const std::string& target, const std::string& reason) {
  throw Error(replication::unreadable_while_stopped,
              "disk " + target + " " + reason +
                  ", so it is replicated only while the guest runs; its last writes follow at the next start");
}

// Empty if the file has none.
fs::path backing_file(const std::string& target, const fs::path& file) {
  ByteVector header(KiB(64).value);
  if (::pread(Descriptor(file, O_RDONLY).get(), header.data(), header.size(), 0) < 0)
    throw_io_error("reading " + file.string(), errno);
  if (!as_text(header).starts_with("QFI\xfb")) return {};
  if (load_be<std::uint32_t>(&header[qcow2_version_at]) >= 3 &&
      (load_be<std::uint64_t>(&header[qcow2_incompatible_at]) & qcow2_external_data) != 0)
    refuse_stopped(target, "has an external data file");
  std::string backing = read_qcow2_header(header).backing;
  if (backing.starts_with("file:")) backing.erase(0, 5);
  if (backing.find(':') < backing.find('/')) refuse_stopped(target, "has a backing image on network storage");
  return backing.empty() ? fs::path() : file.parent_path() / backing;
}

// Linux: Documentation/block/stat.rst. The device node's times do not follow writes.
std::string sectors_changed(dev_t device) {
  constexpr int written = 7, discarded = 14;
  const std::string directory = "/sys/dev/block/" + std::to_string(major(device)) + ":" + std::to_string(minor(device));
  std::ifstream counters(directory + "/stat"), size(directory + "/size");
  std::string text, word;
  size >> text;
  for (int field = 1; counters >> word; ++field)
    if (field == written || field == discarded) text += " " + word;
  if (text.empty()) throw_io_error("reading " + directory, ENOENT);
  return text;
}

}  // namespace

DiskFiles files_of(const Definition& definition, const Disk& disk) {
  DiskFiles files;
  for (pugi::xml_node layer = definition.disk_element(disk.target); layer; layer = layer.child("backingStore")) {
    const pugi::xml_node source = layer.child("source");
    files.is_closed = !source;
    if (files.is_closed) break;
    Disk& next = files.layers.emplace_back(disk);
    if (files.layers.size() > 1) {
      next.path = source.attribute(source.attribute("dev") ? "dev" : "file").value();
      next.format = layer.child("format").attribute("type").as_string("raw");
    }
    next.encryption = encryption_of(layer);
    if (!next.path.starts_with('/')) refuse_stopped(disk.target, "is network storage");
    if (source.child("slices")) refuse_stopped(disk.target, "is a slice of an image");
    if (next.format != "raw" && next.format != "qcow2") refuse_stopped(disk.target, "has the format " + next.format);
    files.paths.emplace_back(next.path);
    if (next.format == "qcow2") backing_file(disk.target, next.path);  // throws
  }
  if (files.is_closed || files.layers.back().format != "qcow2") return files;
  for (fs::path next; !(next = backing_file(disk.target, files.paths.back())).empty(); files.paths.push_back(next))
    if (files.paths.size() == disk_files_max) refuse("the backing chain of disk " + disk.target + " does not end");
  return files;
}

std::string stamp_text(const fs::path& path) {
  const Descriptor file(path, O_RDONLY);  // makes an NFS client refresh the times
  struct stat status {};
  if (::fstat(file.get(), &status) != 0) throw_io_error("examining " + path.string(), errno);
  struct flock lock {};
  lock.l_type = F_WRLCK;
  lock.l_start = qemu_write_lock;
  lock.l_len = 1;
  if (::fcntl(file.get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK)
    throw Error(ErrorKind::busy, "another program has " + path.string() +
                                     " open for writing; close it, or, if it is the guest's QEMU, see "
                                     "libvirtd's log for why it has lost the guest");
  std::string stamp = path.string() + " " + std::to_string(status.st_dev) + " " + std::to_string(status.st_ino) + " " +
                      std::to_string(status.st_size);
  for (const timespec& time : {status.st_mtim, status.st_ctim})
    stamp += " " + std::to_string(time.tv_sec) + "." + std::to_string(time.tv_nsec);
  return stamp + (S_ISBLK(status.st_mode) ? " " + sectors_changed(status.st_rdev) : "") + "\n";
}

}  // namespace dwcp::libvirt::replicas
