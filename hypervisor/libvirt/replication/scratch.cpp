#include "hypervisor/libvirt/replication/scratch.hpp"

#include <fcntl.h>

#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/room.hpp"
#include "hypervisor/libvirt/replication/guest_state.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr Bytes scratch_headroom = MiB(256), scratch_metadata = MiB(8), template_size_max = MiB(64);
constexpr std::size_t templates_max = 128;

}  // namespace

fs::path ScratchDirectory::directory() const {
  const fs::path& configured = context_.config.replication.scratch;
  return configured.empty() ? context_.default_directory() : fs::absolute(configured);
}

fs::path ScratchDirectory::create(const std::string& uuid, const Disk& disk) {
  make_directory(directory(), 0711);
  context_.reserve.require(directory(), scratch_metadata);
  fs::path path = directory() / (scratch_prefix(uuid) + disk.target);
  remove_file(path);
  const std::pair kind(disk.capacity, is_encrypted(disk));
  std::string packed;
  if (const std::lock_guard lock(mutex_); templates_.contains(kind)) packed = templates_[kind];
  if (packed.empty()) {
    create_image(context_, {path, "qcow2", kind.second ? context_.keys.temporary_passphrase() : ""}, disk.capacity);
    packed = pack(read_file(path, template_size_max));
    const std::lock_guard lock(mutex_);
    if (templates_.size() >= templates_max) templates_.erase(templates_.begin());
    templates_[kind] = packed;
  } else {
    Descriptor(path, O_WRONLY | O_CREAT | O_EXCL).write(unpack(packed, template_size_max));
  }
  allocate_ahead(path, disk.capacity);
  return path;
}

void ScratchDirectory::allocate_ahead(const fs::path& file, Bytes disk_size) const {
  const Descriptor descriptor(file, O_WRONLY | O_NOFOLLOW);
  const Bytes most = needed({.format = "qcow2", .capacity = disk_size}, false) + scratch_metadata;
  const Bytes wanted = std::min(Bytes(fs::file_size(file)) + scratch_headroom, most);
  context_.reserve.require(file.parent_path(), wanted - std::min(wanted, taken(file)));
  if (::fallocate(descriptor.get(), FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(wanted.value)) != 0 &&
      errno != EOPNOTSUPP)
    throw_io_error("allocating " + file.string(), errno);
  // QEMU flushes the file when it closes it, and serves no guest I/O meanwhile.
  ::sync_file_range(descriptor.get(), 0, 0, SYNC_FILE_RANGE_WRITE);
}

void ScratchDirectory::remove(const std::string& uuid) const {
  for (const fs::path& file : files_with_prefix(directory(), scratch_prefix(uuid))) remove_file(file);
}

}  // namespace dwcp::libvirt::replicas
