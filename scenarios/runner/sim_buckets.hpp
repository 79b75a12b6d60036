// The object storage of a simulated world. It has a fixed latency and rate, and does not use the topology's links.
#pragma once

#include "engine/archive/format.hpp"
#include "engine/archive/store.hpp"
#include "scenarios/runner/sim_guests.hpp"

namespace dwcp::scenarios {

class SimBuckets {
 public:
  // All references outlive this object.
  SimBuckets(sim::World& world, const SimGuests::Hosts& hosts, RecoveredDisks& checker, std::uint64_t seed)
      : world_(world), hosts_(hosts), checker_(checker), random_(seed, "buckets") {}

  std::shared_ptr<archive::Store> store(const std::string& host, const std::string& url);
  void begin_fault(const BucketFault& fault);

 private:
  class HostStore;
  using Objects = std::map<std::string, Slice>;

  bool draws(Fraction BucketFault::*share);
  // Runs `effect` at the server, even if the host dies meanwhile.
  Task<void> request(std::string host, Bytes size, std::function<void()> effect);
  // After each commit and each deletion, every listed point must be complete.
  void audit(const Objects& objects, const std::string& changed);

  sim::World& world_;
  const SimGuests::Hosts& hosts_;
  RecoveredDisks& checker_;
  Random random_;
  std::map<std::string, Objects> buckets_;                 // by URL; names are without its prefix
  std::vector<std::pair<TimePoint, BucketFault>> faults_;  // with their ends
};

}  // namespace dwcp::scenarios
