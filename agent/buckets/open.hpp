// From a bucket's configuration to the bucket. Nothing here sends a request.
#pragma once

#include "agent/config.hpp"
#include "agent/system.hpp"
#include "engine/archive/bucket.hpp"

namespace dwcp::agent {

// Checks the section, and loads its key. Throws Error.
archive::BucketPtr open_bucket(const BucketSection& section, System& system);
// All of the file. `problem` gets the JSON pointer and the text of each error.
std::vector<archive::BucketPtr> open_buckets(
    const AgentFile& file, System& system, const std::function<void(const std::string&, const std::string&)>& problem);
// The provider's store, for a checked section.
std::shared_ptr<archive::Store> http_store(const BucketSection& section);
// The same, read-only, with the object versions that were current at `time`. Throws Error(bad_value) unless it is S3.
std::shared_ptr<archive::Store> http_store_as_of(const BucketSection& section, std::chrono::sys_seconds time);
// Throws Error if the file cannot be read, or if other users have access to it.
std::string read_private_file(const System& system, const std::string& file);

}  // namespace dwcp::agent
