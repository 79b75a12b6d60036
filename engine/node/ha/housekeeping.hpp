// Keeps the registry's inputs to failover current: this host's capacity, its refusals, and unused records.
#pragma once

#include "engine/node/ha/context.hpp"

namespace dwcp::node {

class Housekeeping {
 public:
  explicit Housekeeping(FailoverContext& context) : ha_(context) {}
  // Until it is cancelled.
  Task<void> run();

 private:
  Task<HostRecord> describe_host();
  Task<void> publish_host();
  Task<void> review_refusals();
  Task<void> drop_unused_records();

  FailoverContext& ha_;
  std::map<std::string, TimePoint> unused_since_;
};

}  // namespace dwcp::node
