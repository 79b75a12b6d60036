#include "hypervisor/libvirt/difference/replica_blocks.hpp"

#include "hypervisor/libvirt/domain_xml.hpp"
#include "hypervisor/libvirt/nbd_requests.hpp"
#include "hypervisor/libvirt/replication/host_replication.hpp"

namespace dwcp::libvirt::difference {

Task<std::shared_ptr<ReplicaBlocks>> ReplicaBlocks::open(platform::Platform& platform, HostReplication& host, VmId vm,
                                                         std::string xml, std::vector<Disk> disks) {
  if (disks.empty()) co_return nullptr;
  const std::string uuid = read_domain(xml).value().uuid;
  const auto blocks = std::make_shared<ReplicaBlocks>(platform, std::move(vm), std::move(xml));
  for (const Disk& disk : disks) {
    try {
      auto opened = co_await host.read_replica(uuid, disk.target, disk.capacity);
      if (opened) blocks->images_[disk.target] = std::make_shared<Image>(platform, std::move(opened), disk.capacity);
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      blocks->give_up(disk.target, error);
    }
  }
  co_return blocks->images_.empty() ? nullptr : blocks;
}

void ReplicaBlocks::give_up(const std::string& target, const boost::system::system_error& error) {
  images_.erase(target);
  platform_.record("migration.replica_unreadable", {{"vm", vm_.text}, {"disk", target}, {"reason", error.what()}});
}

Task<std::shared_ptr<ByteVector>> ReplicaBlocks::candidate(const Offer& offer) {
  const auto known = targets_.find(offer.disk);
  const std::string target =
      known != targets_.end() ? known->second : disk_with_alias(xml_, alias_of_export(offer.disk));
  if (!images_.contains(target)) co_return nullptr;
  targets_.try_emplace(offer.disk, target);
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
    give_up(target, error);
    co_return nullptr;
  }
  contents->erase(contents->begin(), contents->begin() + static_cast<std::ptrdiff_t>(offer.offset - begin));
  contents->resize(offer.size);
  co_return contents;
}

}  // namespace dwcp::libvirt::difference
