// An operation on a bucket as each provider's REST API expresses it.
#pragma once

#include "agent/buckets/access.hpp"
#include "agent/buckets/http.hpp"

namespace dwcp::agent::buckets {

struct Operation {
  std::string method;
  std::string key;  // of a listing: the prefix
  Slice body = {};
  archive::PutMode mode = archive::PutMode::overwrite;
  archive::ByteRange range = {};
  std::optional<std::string> page = {};  // set for a listing; empty: the first
  bool one_level = false;                // of a listing: directories stand for their keys
  Fields version_query = {};             // S3 only: `versionId` of a download; `versions` and the markers of a listing
};

// Throws Error(bad_configuration) for missing credentials.
HttpRequest make_request(const Access& access, const Operation& operation);

}  // namespace dwcp::agent::buckets
