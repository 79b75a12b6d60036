// Replicates this host's guests to buckets. The registry holds their policies in the settings "archives/NUMBER", with
// the bucket's URL as `replica`. Whichever host owns a guest uploads it.
#pragma once

#include "engine/archive/writer.hpp"
#include "engine/node/archives/key_checks.hpp"
#include "engine/node/replication/worker.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

// Requests cost money, and a bucket is the last resort, so its points are rarer and kept longer than a replica's.
inline ReplicationSettings default_archive_settings() { return {std::chrono::minutes(15), std::chrono::days(7)}; }

struct ArchiveStatus {
  replication::SourceState state = replication::SourceState::syncing;
  std::string problem, warning;
  std::optional<Duration> lag;
  bool rpo_missed = false, stale = false;
  Bytes sent{0}, backlog{0}, stored{0};
  std::vector<archive::PointEntry> points;
};

class ArchiveUploads {
 public:
  explicit ArchiveUploads(ReplicationContext& context) : context_(context) {}

  // Not valid across a suspension.
  const PolicyTable& policies();
  bool has_policy(const std::string& guest, const std::string& url);
  // On the guest's host: starts replication, which takes the archive over, or replaces its settings.
  Task<void> configure(VmId vm, std::string url, ReplicationSettings settings);
  // On any host. The points stay in the bucket.
  Task<void> stop(std::string guest);

  // Starts what the policies call for in `scope`.
  void tick(platform::Scope& scope);
  ArchiveStatus status(const std::string& guest);
  Findings findings();
  bool has_snapshot(const std::string& guest) const;
  // Starts a full upload if this host writes that archive, and then returns true.
  bool repair(const std::string& url, const std::string& guest, const std::string& reason);
  // Null unless this host replicates the guest. Not valid across a suspension.
  ReplicationWorker* worker(const std::string& guest) const;

 private:
  class Worker;
  void check_residency(const archive::Bucket& bucket, const VmId& vm, const std::string& guest) const;
  Task<void> take_over(archive::BucketPtr bucket, VmId vm, std::string guest);
  Task<void> run_worker(std::shared_ptr<Worker> worker);

  ReplicationContext& context_;
  PolicyTable policies_{"archives/"};
  archive::BlobIndex index_;
  BucketKeyChecks keys_{context_};
  std::map<std::string, std::shared_ptr<Worker>> workers_;
  std::shared_ptr<void> passes_ = std::make_shared<bool>();  // each running pass holds a reference
};

}  // namespace dwcp::node
