// Checks that this host's keys still open the buckets that the cluster uses. A running writer would not notice that
// its key is retired, and any other host would find out only during a restore.
#pragma once

#include "engine/archive/bucket.hpp"
#include "engine/node/replication/context.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::node {

class BucketKeyChecks {
 public:
  explicit BucketKeyChecks(ReplicationContext& context) : context_(context) {}

  // Starts the checks that are due in `scope`.
  void tick(platform::Scope& scope, const PolicyTable& archives);
  Findings findings() const;

 private:
  struct Check {
    TimePoint due;
    std::string refusal = {};
  };
  Task<void> run(archive::Bucket bucket);

  ReplicationContext& context_;
  std::map<std::string, Check> checks_;  // by URL
};

}  // namespace dwcp::node
