// The two ends of a disk pipe that sends only differences. They are used and destroyed on the control executor.
#pragma once

#include <functional>

#include "engine/cache/port.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/platform/platform.hpp"
#include "hypervisor/libvirt/difference/frames.hpp"

namespace dwcp::libvirt::difference {

class BlockSource {
 public:
  virtual ~BlockSource() = default;
  // `disk` is the name of an NBD export.
  virtual bool has_replica(const std::string& disk) = 0;
  // Null if the disk may not use a cache.
  virtual std::shared_ptr<cache::Partition> cache_for(const std::string& disk) = 0;
  // `offer.size` bytes of the replica that may equal the offered ones. Null: the replica is of no further use.
  virtual Task<std::shared_ptr<ByteVector>> candidate(std::string disk, const Offer& offer) = 0;
  // That many bytes of a candidate have matched.
  virtual void reused(Bytes size) = 0;
};

// For the NBD client. It makes offers while `may_offer` returns true, since a mismatch costs a round trip.
std::shared_ptr<migration::Pipe> sending_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                             std::function<bool()> may_offer);
// For the NBD server.
std::shared_ptr<migration::Pipe> receiving_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                               std::shared_ptr<BlockSource> source);

}  // namespace dwcp::libvirt::difference
