// An operation on a bucket as each provider's REST API expresses it.
#pragma once

#include "agent/buckets/credentials.hpp"
#include "agent/buckets/http.hpp"
#include "engine/archive/url.hpp"

namespace dwcp::agent::buckets {

struct Location {
  archive::BucketUrl url;
  std::string endpoint, region;  // empty: the provider's default
};

struct Operation {
  std::string method;
  std::string key;  // of a listing: the prefix
  Slice body = {};
  archive::PutMode mode = archive::PutMode::overwrite;
  archive::ByteRange range = {};
  std::optional<std::string> page = {};  // set for a listing; empty: the first
};

// Throws Error(bad_configuration) for missing credentials.
HttpRequest make_request(const Location& location, const Credentials& credentials, const Operation& operation);

}  // namespace dwcp::agent::buckets
