#include "hypervisor/libvirt/difference/local_blocks.hpp"

#include "engine/cache/partition.hpp"
#include "hypervisor/libvirt/relay/nbd_requests.hpp"
#include "hypervisor/libvirt/replication/host_replication.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt::difference {

Task<std::shared_ptr<LocalBlocks>> LocalBlocks::open(platform::Platform& platform, HostReplication& host, VmId vm,
                                                     std::string xml, std::vector<Disk> disks,
                                                     std::shared_ptr<cache::Partition> partition) {
  if (disks.empty()) co_return nullptr;
  const std::string uuid = read_domain(xml).value().uuid;
  const auto blocks = std::make_shared<LocalBlocks>(platform, std::move(vm), std::move(xml));
  blocks->partition_ = partition;
  for (const Disk& disk : disks) {
    // QEMU's mirror is decrypted.
    if (partition && !is_encrypted(disk) && !disk.encryption.in_backing_chain) blocks->cacheable_.insert(disk.target);
    try {
      auto opened = co_await host.read_replica(uuid, disk.target, disk.capacity);
      if (opened) blocks->images_[disk.target] = std::make_shared<Image>(platform, std::move(opened), disk.capacity);
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      blocks->give_up(disk.target, error);
    }
  }
  co_return blocks->images_.empty() && blocks->cacheable_.empty() ? nullptr : blocks;
}

void LocalBlocks::give_up(const std::string& target, const boost::system::system_error& error) {
  images_.erase(target);
  platform_.record("migration.replica_unreadable", {{"vm", vm_.text}, {"disk", target}, {"reason", error.what()}});
}

void LocalBlocks::report() const {
  if (!images_.empty() || reused_ > Bytes(0))
    platform_.record("migration.replica_reused", {{"vm", vm_.text}, {"bytes", reused_}});
  if (partition_) partition_->report(vm_);
}

std::string LocalBlocks::target_of(const std::string& disk) {
  if (!targets_.contains(disk)) targets_[disk] = disk_with_alias(xml_, alias_of_export(disk));
  return targets_[disk];
}

bool LocalBlocks::has_replica(const std::string& disk) { return images_.contains(target_of(disk)); }

std::shared_ptr<cache::Partition> LocalBlocks::cache_for(const std::string& disk) {
  return cacheable_.contains(target_of(disk)) ? partition_ : nullptr;
}

Task<std::shared_ptr<ByteVector>> LocalBlocks::candidate(std::string disk, const Offer& offer) {
  const std::string target = target_of(disk);
  if (!images_.contains(target)) co_return nullptr;
  const auto image = images_.at(target);
  if (offer.offset > image->size || offer.size > image->size - offer.offset) co_return nullptr;

  constexpr std::uint64_t sector = 4096;
  const std::uint64_t begin = offer.offset / sector * sector;
  const std::uint64_t end = std::min(image->size, (offer.offset + offer.size + sector - 1) / sector * sector);
  const std::vector<replication::Extent> extents(1, {begin, end - begin});
  auto contents = std::make_shared<ByteVector>(end - begin);
  try {
    const auto guard = co_await image->reading.lock();
    co_await image->disk->read(0, extents, contents);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    if (images_.contains(target)) give_up(target, error);
    co_return nullptr;
  }
  contents->erase(contents->begin(), contents->begin() + static_cast<std::ptrdiff_t>(offer.offset - begin));
  contents->resize(offer.size);
  co_return contents;
}

}  // namespace dwcp::libvirt::difference
