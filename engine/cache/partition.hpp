// One transfer's access to the blocks of its sender's trust domain. Storage errors never fail the transfer.
#pragma once

#include "engine/cache/store.hpp"

namespace dwcp::cache {

class Partition {
 public:
  Partition(platform::Platform& platform, std::shared_ptr<Store> store, std::string domain)
      : platform_(platform), store_(std::move(store)), domain_(std::move(domain)) {}

  Task<Found> find(Query query);
  // Takes up to a piece of whole blocks that were received.
  Task<void> add(Slice blocks);
  // Logs `cache.used`, if there were lookups.
  void report(const VmId& vm) const;

 private:
  platform::Platform& platform_;
  std::shared_ptr<Store> store_;
  std::string domain_;
  Bytes wanted_{0}, hits_{0};
};

}  // namespace dwcp::cache
