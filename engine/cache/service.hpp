// One host's content cache, and the operator's requests. Requests throw Error with a remedy.
#pragma once

#include "engine/cache/partition.hpp"
#include "engine/cache/port.hpp"

namespace dwcp::cache {

class Service {
 public:
  using DomainOf = std::function<std::string(const NodeId& host)>;
  // The references outlive all calls. A capacity of 0 turns the cache off.
  Service(platform::Platform& platform, Caching& host, Bytes capacity, DomainOf domain_of);

  bool is_enabled() const { return store_ != nullptr; }
  // Loads the index, and warms the cache on request, until it is cancelled. Precondition: is_enabled().
  Task<void> run();
  // As Caching::cache_for().
  std::shared_ptr<Partition> partition(const NodeId& sender) const;

  Usage usage() const { return store_ ? store_->usage() : Usage(); }
  // The latest one since the agent started.
  const std::optional<Warming>& warming() const { return warming_; }
  // Starts adding an image's blocks for transfers from the trust domain of `sender`.
  Task<void> warm(std::string image, NodeId sender);
  // None: all domains. Also ends their warming, and works while the cache is off.
  Task<void> clear(std::optional<std::string> domain);

 private:
  Task<void> read_image(Warming& job);

  platform::Platform& platform_;
  Caching& host_;
  DomainOf domain_of_;
  std::shared_ptr<Store> store_;
  platform::Event changed_;
  std::optional<Warming> warming_;
  std::shared_ptr<ImageScan> scan_;  // until run() takes it
};

}  // namespace dwcp::cache
