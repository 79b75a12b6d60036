// The replica of an incoming guest as a source of blocks. A disk whose replica cannot be read is sent in full.
#pragma once

#include <map>

#include "engine/platform/mutex.hpp"
#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/difference/pipes.hpp"
#include "hypervisor/libvirt/disk.hpp"

namespace dwcp::libvirt {
class HostReplication;
}

namespace dwcp::libvirt::difference {

class ReplicaBlocks final : public BlockSource {
 public:
  // `xml` is the running guest's definition. Null if this host has a replica of none of the disks.
  static Task<std::shared_ptr<ReplicaBlocks>> open(platform::Platform& platform, HostReplication& host, VmId vm,
                                                   std::string xml, std::vector<Disk> disks);
  ReplicaBlocks(platform::Platform& platform, VmId vm, std::string xml)
      : platform_(platform), vm_(std::move(vm)), xml_(std::move(xml)) {}

  Task<std::shared_ptr<ByteVector>> candidate(const Offer& offer) override;
  void reused(Bytes size) override { reused_ += size; }
  Bytes total_reused() const { return reused_; }
  void close() { images_.clear(); }

 private:
  struct Image {
    Image(platform::Platform& platform, std::shared_ptr<replication::Disks> opened, Bytes capacity)
        : disk(std::move(opened)), size(capacity.value), reading(platform, platform.control()) {}
    std::shared_ptr<replication::Disks> disk;
    std::uint64_t size;
    platform::Mutex reading;  // QEMU may reconnect during a read
  };
  void give_up(const std::string& target, const boost::system::system_error& error);

  platform::Platform& platform_;
  const VmId vm_;
  const std::string xml_;
  std::map<std::string, std::string> targets_;            // by export name
  std::map<std::string, std::shared_ptr<Image>> images_;  // by target
  Bytes reused_{0};
};

}  // namespace dwcp::libvirt::difference
