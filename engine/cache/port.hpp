// What the content cache needs from a hypervisor, which implements this beside migration::Hypervisor.
#pragma once

#include "engine/platform/storage.hpp"

namespace dwcp::cache {

class Partition;
class Service;

// Reads a disk image once, as a guest would see it. Holes may be skipped.
class ImageScan {
 public:
  virtual ~ImageScan() = default;
  virtual Bytes size() const = 0;
  virtual Bytes position() const = 0;
  // Advances the position. Returns up to a piece of whole blocks, and possibly none.
  virtual Task<Slice> next() = 0;
};

class Caching {
 public:
  virtual ~Caching() = default;
  // The cache uses the directory "cache/".
  virtual platform::Storage& cache_storage() = 0;
  // Throws Error with a remedy.
  virtual Task<std::shared_ptr<ImageScan>> scan_image(std::string image) = 0;

  void attach_cache(std::shared_ptr<Service> service) { service_ = std::move(service); }
  const std::shared_ptr<Service>& cache_service() const { return service_; }
  // For one transfer from that host. Null if the cache is off.
  std::shared_ptr<Partition> cache_for(const NodeId& sender) const;

 private:
  std::shared_ptr<Service> service_;
};

}  // namespace dwcp::cache
