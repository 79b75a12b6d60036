// Requests to a bucket, with retries. Names are relative to the bucket's prefix.
#pragma once

#include "engine/archive/bucket.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::archive {

class Client {
 public:
  // They wait for about half a minute in all, or for a second or two.
  static constexpr unsigned background_attempts = 10, interactive_attempts = 5;

  Client(platform::Platform& host, BucketPtr bucket, unsigned attempts = background_attempts)
      : platform_(&host), bucket_(std::move(bucket)), attempts_(attempts) {}

  platform::Platform& platform() const { return *platform_; }
  const Bucket& bucket() const { return *bucket_; }

  Task<void> put(std::string name, Slice data) const;
  // The same within the bucket's rate limit.
  Task<void> put_paced(std::string name, Slice data) const;
  // Returns false if the object exists with other contents.
  Task<bool> create(std::string name, Slice data) const;
  Task<std::optional<Slice>> get(std::string name, ByteRange range) const;
  Task<std::optional<Slice>> get(std::string name) const { return get(std::move(name), ByteRange()); }
  // The rest of each name that starts with `directory`, sorted.
  Task<std::vector<std::string>> list(std::string directory) const;
  Task<void> remove(std::string name) const;

  // Checks the format's version and the key. Throws Error: not_found, version_mismatch, refused.
  Task<void> check_format() const;
  // The same after marking an empty bucket. It also refuses a store that ignores conditional writes.
  Task<void> prepare_for_writing() const;

 private:
  Task<bool> write(const std::string& name, Slice data, PutMode mode) const;
  template <class T>
  Task<T> retry(std::function<Task<T>()> request) const;

  platform::Platform* platform_;
  BucketPtr bucket_;
  unsigned attempts_;
};

}  // namespace dwcp::archive
