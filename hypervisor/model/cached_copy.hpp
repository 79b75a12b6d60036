// A first pass over a modelled disk through the destination's content cache. It sends and hashes real bytes.
#pragma once

#include <deque>

#include "engine/cache/partition.hpp"
#include "hypervisor/model/pipe_messages.hpp"
#include "hypervisor/model/replica_image.hpp"

namespace dwcp::model {

// Sends `contents` as the guest's disk number `disk`. `advance` gets the progress, and returns false to stop.
Task<void> copy_through_cache(platform::Platform& platform, migration::Pipe& pipe, std::size_t disk,
                              const ReplicaImage& contents, std::function<bool(Bytes)> advance);

class CachedCopyReceiver {
 public:
  // `images` has one image for each of `disks`.
  CachedCopyReceiver(std::shared_ptr<cache::Partition> partition, const std::string& uuid,
                     const std::vector<DiskConfig>& disks, std::vector<std::shared_ptr<DiskImage>> images);

  // These take the messages `lookup` and `fill`, and throw Error for an invalid one.
  Task<void> look_up(FieldReader& fields, migration::Pipe& pipe);
  Task<void> fill(FieldReader& fields);
  void report(const VmId& vm) const { partition_->report(vm); }

 private:
  struct Pending {
    std::size_t disk = 0;
    std::uint64_t offset = 0;
    std::shared_ptr<ByteVector> piece = {};
  };

  std::shared_ptr<cache::Partition> partition_;
  std::vector<ReplicaImage> received_;  // turns bytes back into write numbers
  std::vector<std::shared_ptr<DiskImage>> images_;
  std::deque<Pending> pending_;
};

}  // namespace dwcp::model
