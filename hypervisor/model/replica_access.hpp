// Snapshots, open replicas and drills of modelled guests.
#pragma once

#include "engine/replication/port.hpp"
#include "hypervisor/model/host.hpp"
#include "hypervisor/model/replica_image.hpp"

namespace dwcp::model {

struct ImageAccess {
  platform::Platform& platform;
  replication::Manifest manifest;
  std::shared_ptr<ReplicaImages> images;  // has every disk of the manifest
  // Called before each operation. Returns its duration, or throws Error.
  std::function<Duration(ImageOperation, Bytes)> begin;
  std::shared_ptr<const void> lock = {};  // held until close()
  std::function<void(std::uint64_t digest)> on_flush = {};
  bool guest_paused = false;  // at a snapshot's instant
};

// `since`: the earlier contents of the disks that are tracked, by name.
std::shared_ptr<replication::Snapshot> make_snapshot(ImageAccess access, std::map<std::string, Writes> since,
                                                     bool stopped);
std::shared_ptr<replication::Images> make_images(ImageAccess access);
// `on_boot` gets the disks that the guest starts from, and may throw Error.
std::shared_ptr<replication::DrillGuest> make_drill(ImageAccess access,
                                                    std::function<void(const ReplicaImages&)> on_boot);

}  // namespace dwcp::model
