// What this host has of an incoming guest's disks: its replica, and the content cache.
#pragma once

#include <map>
#include <set>

#include "engine/platform/mutex.hpp"
#include "engine/replication/port.hpp"
#include "hypervisor/libvirt/difference/pipes.hpp"
#include "hypervisor/libvirt/xml/disk.hpp"

namespace dwcp::libvirt {
class HostReplication;
}

namespace dwcp::libvirt::difference {

class LocalBlocks final : public BlockSource {
 public:
  // `xml` is the running guest's definition. `partition` may be null. Null if no disk can use either.
  static Task<std::shared_ptr<LocalBlocks>> open(platform::Platform& platform, HostReplication& host, VmId vm,
                                                 std::string xml, std::vector<Disk> disks,
                                                 std::shared_ptr<cache::Partition> partition);
  LocalBlocks(platform::Platform& platform, VmId vm, std::string xml)
      : platform_(platform), vm_(std::move(vm)), xml_(std::move(xml)) {}

  bool has_replica(const std::string& disk) override;
  std::shared_ptr<cache::Partition> cache_for(const std::string& disk) override;
  Task<std::shared_ptr<ByteVector>> candidate(std::string disk, const Offer& offer) override;
  void reused(Bytes size) override { reused_ += size; }
  // Logs what was not sent.
  void report() const;
  void close() { images_.clear(); }

 private:
  struct Image {
    Image(platform::Platform& platform, std::shared_ptr<replication::Disks> opened, Bytes capacity)
        : disk(std::move(opened)), size(capacity.value), reading(platform, platform.control()) {}
    std::shared_ptr<replication::Disks> disk;
    std::uint64_t size;
    platform::Mutex reading;
  };
  // Empty for an unknown export.
  std::string target_of(const std::string& disk);
  void give_up(const std::string& target, const boost::system::system_error& error);

  platform::Platform& platform_;
  const VmId vm_;
  const std::string xml_;
  std::map<std::string, std::string> targets_;            // by export name
  std::map<std::string, std::shared_ptr<Image>> images_;  // by target
  std::shared_ptr<cache::Partition> partition_;
  std::set<std::string> cacheable_;  // targets
  Bytes reused_{0};
};

}  // namespace dwcp::libvirt::difference
