// The object storage of a simulated world. It has a fixed latency and rate, and does not use the topology's links.
#pragma once

#include "engine/archive/store.hpp"
#include "scenarios/runner/archive_audit.hpp"
#include "scenarios/runner/sim_guests.hpp"

namespace dwcp::scenarios {

class SimBuckets {
 public:
  // All references outlive this object.
  SimBuckets(const Scenario& scenario, const GuestIds& ids, sim::World& world, const SimGuests::Hosts& hosts,
             ReplicationTracker& tracker, std::uint64_t seed)
      : scenario_(scenario), ids_(ids), world_(world), hosts_(hosts), tracker_(tracker), random_(seed, "buckets") {}

  std::shared_ptr<archive::Store> store(const std::string& host, const std::string& url);
  void begin_fault(const BucketFault& fault);
  // With one pack or point of the VM in each bucket that has any.
  void tamper(const std::string& vm, TamperKind how);

 private:
  class HostStore;
  struct StoredBucket {
    StoredBucket(const Scenario& scenario, const GuestIds& ids, ReplicationTracker& tracker, const std::string& url)
        : audit(scenario, ids, tracker, url, objects) {}

    BucketObjects objects;
    ArchiveAudit audit;
    std::set<std::string> misread;  // objects whose next download is wrong
  };
  using TimedFault = std::pair<TimePoint, BucketFault>;  // with its end

  StoredBucket& bucket(const std::string& url);
  bool affects(const TimedFault& fault, const std::string& host) const;
  bool holds(const std::string& host, bool BucketFault::*flag) const;
  bool draws(const std::string& host, Fraction BucketFault::*share);
  // Runs `effect` at the server, even if the host dies meanwhile.
  Task<void> request(std::string host, Bytes size, std::function<void()> effect);

  const Scenario& scenario_;
  const GuestIds& ids_;
  sim::World& world_;
  const SimGuests::Hosts& hosts_;
  ReplicationTracker& tracker_;
  Random random_;
  std::map<std::string, StoredBucket> buckets_;  // by URL
  std::vector<TimedFault> faults_;
};

}  // namespace dwcp::scenarios
