// Where a bucket is and how to sign for it: its configuration, completed from the providers' standard settings.
#pragma once

#include "agent/buckets/credentials.hpp"
#include "engine/archive/url.hpp"

namespace dwcp::agent::buckets {

struct Location {
  archive::BucketUrl url;
  std::string endpoint = {}, region = {};  // empty: the provider's default
  std::string authorities = {};            // a PEM file; empty: the system's CAs
  bool virtual_host = false;               // the endpoint's host names the bucket, so the path does not
};

struct Configured {
  Location location;
  std::string credentials_file = {};  // empty: the environment, and the files in ~/.aws
};

struct Access {
  Location location;
  Credentials credentials;
};

// The variables and files of the process. Calls come from any thread, and throw Error.
class Environment {
 public:
  virtual ~Environment() = default;
  virtual std::map<std::string, std::string> variables() const = 0;
  virtual bool is_readable(const std::string& file) const = 0;
  virtual std::string read(const std::string& file) const = 0;
  // Also fails if other users have access to the file.
  virtual std::string read_private(const std::string& file) const = 0;
};

// Reads the files on each call, so that another program can rotate the credentials. An endpoint or a CA is taken only
// from the source of the credentials: a stray variable must not send those of a file to another server.
// Throws Error(bad_configuration or bad_value).
Access resolve_access(const Configured& configured, const Environment& environment);

// As in https://BUCKET.s3.example.org. A server with path-style URLs may have such a name by chance.
bool host_starts_with_bucket(const Location& location);

// Both accept an empty text, and throw Error(bad_value) with `subject` at its start.
void check_endpoint(const std::string& endpoint, const std::string& subject);
void check_region(const std::string& region, const std::string& subject);

}  // namespace dwcp::agent::buckets
