// Reads a simulated bucket after each commit and each deletion, and tells the checkers what it holds. It follows every
// reference down to the disks' bytes, without the engine's reader or its bookkeeping of packs.
#pragma once

#include "engine/archive/format.hpp"
#include "hypervisor/model/replica_image.hpp"
#include "scenarios/runner/guests.hpp"
#include "scenarios/runner/replication_tracker.hpp"

namespace dwcp::scenarios {

using BucketObjects = std::map<std::string, Slice>;  // names are without the URL's prefix

class ArchiveAudit {
 public:
  // All references outlive this object.
  ArchiveAudit(const Scenario& scenario, const GuestIds& ids, ReplicationTracker& tracker, std::string url,
               const BucketObjects& objects)
      : scenario_(scenario), ids_(ids), tracker_(tracker), url_(std::move(url)), objects_(objects) {}

  // Each is called after the change.
  void on_put(Duration now, const std::string& name, const std::string& host);
  void on_delete(Duration now, const std::string& name);
  // By a fault. Points that need the object need not restore or stay.
  void on_damage(const std::string& name) { damaged_.insert(name); }

 private:
  struct PointFacts {
    std::vector<archive::Sequence> catalog;
    std::set<std::string> needs;  // its own object, and its packs
  };
  // The disk that the last inspected point describes, so that the next one costs only its changes.
  struct DiskCopy {
    model::ReplicaImage image;
    std::map<std::uint64_t, archive::BlobRef> chunks;  // by offset
  };
  class Reader;

  void audit(Duration now, const std::string& uuid);
  std::string newest_point(const std::string& uuid) const;
  const PointFacts& inspect(Duration now, const std::string& uuid, const std::string& name);
  std::uint64_t restore_disk(Reader& reader, const archive::Point& point, std::size_t index);

  const Scenario& scenario_;
  const GuestIds& ids_;
  ReplicationTracker& tracker_;
  const std::string url_;
  const BucketObjects& objects_;
  std::set<std::string> damaged_, expired_;  // objects
  std::map<std::string, PointFacts> points_;
  std::map<std::pair<std::string, std::string>, DiskCopy> disks_;  // by UUID and name
};

}  // namespace dwcp::scenarios
