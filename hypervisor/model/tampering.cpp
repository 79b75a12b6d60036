// What people and scripts do to the images of a replica.
#include "hypervisor/model/host_state.hpp"

namespace dwcp::model {
namespace {

// A copy from when the guest began: each block that has data holds its first write.
ReplicaImage first_contents(const std::string& uuid, const DiskConfig& config, const ReplicaImage& image) {
  DiskImage blocks(config.blocks());
  for (std::size_t block = 0; block < config.blocks_filled(); ++block)
    if (image.blocks().holds()[block] != 0) blocks.write(block, 1);
  ReplicaImage copy(uuid, config, std::move(blocks), image.size());
  while (copy.file() <= image.file()) copy.move_to_new_file();
  return copy;
}

void change_first_page(ReplicaImage& image) {
  const ByteVector other(page_size.value, std::byte{0x5a});
  if (image.size() < page_size) return;
  image.write(0, other.size(), other);
  image.flush();
}

}  // namespace

bool GuestHost::tamper_with_replica(const VmId& vm, Tampering how) {
  const std::string uuid = state_->uuid(vm);
  const auto found = state_->replicas.find(uuid);
  if (found == state_->replicas.end() || found->second.images->empty()) return false;
  const std::shared_ptr<ReplicaImages> images = found->second.images;
  // As after `mv` or `rm`, whoever has the images open keeps the old files.
  if (how == Tampering::replace || how == Tampering::remove) found->second.images = std::make_shared<ReplicaImages>();
  for (const DiskConfig& config : state_->blueprint(vm)->config().disks) {
    if (!images->contains(config.name)) continue;
    ReplicaImage& image = images->at(config.name);
    if (how == Tampering::replace) found->second.images->emplace(config.name, first_contents(uuid, config, image));
    if (how == Tampering::cut) image.resize(image.block_size() * (image.size().value / image.block_size().value / 2));
    if (how == Tampering::change) change_first_page(image);
    if (how == Tampering::misread) image.misread_once();
  }
  return true;
}

}  // namespace dwcp::model
