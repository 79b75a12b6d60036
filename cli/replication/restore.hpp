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
ExitCode run_bucket_recovery(const RecoveryOptions& options, OrderedJson request);

std::string json_line(const OrderedJson& json);

// The bucket of `options`, as it is or as it was `--as-of`.
archive::BucketPtr open_directly(const RestoreOptions& options);
// Without an agent. They return what the API would: a Bucket, and a BucketRecovery with `images`.
OrderedJson list_bucket_directly(const RestoreOptions& options);
OrderedJson recover_directly(const RestoreOptions& options, const OrderedJson& request);

}  // namespace dwcp::cli
