// The XML in the providers' responses. Pure.
#pragma once

#include "engine/archive/store.hpp"

namespace dwcp::agent::buckets {

// Of ListObjectsV2 or List Blobs, with directories among the keys. None if the document is incomplete, or something
// else.
std::optional<archive::KeyPage> parse_listing(ByteSpan xml);

struct ObjectVersion {
  std::string key, id;
  std::string modified;  // "2026-12-21T22:30:15", in UTC
  bool is_delete_marker = false;
};
struct VersionPage {
  std::vector<ObjectVersion> versions;  // the newest of each key first
  std::string next_key, next_id;        // empty after the last page
};
// Of ListObjectVersions. None if the document is incomplete, or something else.
std::optional<VersionPage> parse_versions(ByteSpan xml);

struct ProviderError {
  std::string code, message;  // printable, short, and possibly empty
  std::string detail = {};    // likewise: why Azure or Google did not authenticate the request
  std::string region = {};    // likewise: where S3 says that the bucket is
};
ProviderError parse_error(ByteSpan xml);

}  // namespace dwcp::agent::buckets
