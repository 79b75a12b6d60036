// A bucket as a host is configured to use it.
#pragma once

#include "engine/archive/cipher.hpp"
#include "engine/archive/store.hpp"
#include "engine/archive/url.hpp"

namespace dwcp::archive {

// The key that encrypts a bucket's objects.
struct DataKey {
  Key key{};
  ByteVector wrapped = {};  // by the key file's key; empty in a bucket of format version 1
};

struct Bucket {
  BucketUrl url;
  std::shared_ptr<Store> store;
  Key key{};                             // from the key file
  std::vector<std::string> place = {};   // for residency rules
  BitRate rate_limit{0};                 // of uploads; 0: none
  TimePoint next_upload{};               // that the limit allows
  std::optional<DataKey> data_key = {};  // set by unlock() and prepare_for_writing()
};
using BucketPtr = std::shared_ptr<Bucket>;

// Throws Error: bad_value, not_found.
BucketPtr find_bucket(const std::vector<BucketPtr>& buckets, const std::string& url, const NodeId& host);

}  // namespace dwcp::archive
