// The arguments that name a bucket, for commands that can read it without an agent.
#pragma once

#include "agent/config.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {

inline void add_bucket_url(CLI::App& app, agent::BucketSection& bucket) {
  app.add_option("URL", bucket.url, "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or az://CONTAINER/PREFIX")->required();
}

// Returns --key-file, which the other options need.
inline CLI::Option* add_bucket_access(CLI::App& app, agent::BucketSection& bucket, const std::string& group) {
  CLI::Option* key = app.add_option("--key-file", bucket.key_file, "the bucket's encryption key")->group(group);
  for (CLI::Option* option :
       {app.add_option("--credentials-file", bucket.credentials_file, "NAME=VALUE lines; default: the environment"),
        app.add_option("--endpoint", bucket.endpoint, "the server's URL; default: the provider's"),
        app.add_option("--region", bucket.region, "the bucket's region; default for S3: AWS_REGION, or us-east-1"),
        app.add_option("--ca,--authorities", bucket.authorities, "PEM file of the server's CA; default: the system's")})
    option->group(group)->needs(key);
  return key;
}

}  // namespace dwcp::cli
