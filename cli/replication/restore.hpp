// `dwcp restore`, and the other commands that read from a bucket. They throw Error for a refused request.
#pragma once

#include "agent/config.hpp"
#include "cli/replication/requests.hpp"
#include "engine/archive/bucket.hpp"

namespace dwcp::cli {

struct RestoreOptions : RecoveryOptions {
  agent::BucketSection bucket;  // without `direct`, only its URL
  std::optional<std::string> image, as_of;
  bool direct = false, list = false, verify = false, discard = false, start = false;
};

ExitCode run_restore(const RestoreOptions& options);
// Has an agent run a BucketRecoveryRequest, which `options` complete, and shows its result.
ExitCode run_bucket_recovery(const RecoveryOptions& options, v1::BucketRecoveryRequest request);

// The bucket of `options`, as it is or as it was `--as-of`.
archive::BucketPtr open_directly(const RestoreOptions& options);
// Without an agent.
v1::Bucket list_bucket_directly(const RestoreOptions& options);
struct DirectRecovery {
  v1::BucketRecovery job;
  std::vector<std::string> images;
};
DirectRecovery recover_directly(const RestoreOptions& options, const v1::BucketRecoveryRequest& request);

}  // namespace dwcp::cli
