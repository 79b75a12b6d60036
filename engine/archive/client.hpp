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
  Bucket& bucket() const { return *bucket_; }
  std::string url_of(const std::string& name) const { return bucket_->url.text + "/" + name; }

  Task<void> put(std::string name, Slice data) const;
  // The same within the bucket's rate limit.
  Task<void> put_paced(std::string name, Slice data) const;
  // Returns false if the object exists with other contents.
  Task<bool> create(std::string name, Slice data) const;
  Task<std::optional<Slice>> get(std::string name, ByteRange range) const;
  Task<std::optional<Slice>> get(std::string name) const { return get(std::move(name), ByteRange()); }
  // Like get(), but it believes that an object is missing only after several answers.
  Task<std::optional<Slice>> find(std::string name, ByteRange range) const;
  Task<std::optional<Slice>> find(std::string name) const { return find(std::move(name), ByteRange()); }
  Task<bool> exists(std::string name) const;
  Task<void> remove(std::string name) const;

  // The rest of each name that starts with `directory`, sorted.
  Task<std::vector<std::string>> list(std::string directory) const;
  // The same from the first page that has any.
  Task<std::vector<std::string>> list_start(std::string directory) const;
  // The directories at the top, without their '/', sorted.
  Task<std::vector<std::string>> list_directories() const;

  // Runs `read`, and repeats it a few times while it throws Error(checksum_mismatch): servers, proxies and memory
  // corrupt downloads, so one bad answer does not show that the stored object is damaged.
  Task<void> reread(std::function<Task<void>()> read) const;
  // Throws Error(refused) if the store lets two requests create one object.
  Task<void> check_conditional_writes() const;

 private:
  enum class Listing : std::uint8_t { all, start, level };
  Task<std::vector<std::string>> list(std::string directory, Listing kind) const;
  Task<bool> write(std::string name, Slice data, PutMode mode) const;
  Task<bool> write_or_find(std::string name, Slice data, PutMode mode) const;
  template <class T>
  Task<T> retry(std::function<Task<T>()> request) const;

  platform::Platform* platform_;
  BucketPtr bucket_;
  unsigned attempts_;
};

}  // namespace dwcp::archive
