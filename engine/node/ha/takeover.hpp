// Acquires the ownership of protected guests whose host is dead or cannot start them; the reconciler starts them.
// The host that start_plan.hpp names goes first, then the others from the emptiest on. The registry breaks ties.
#pragma once

#include "engine/node/ha/context.hpp"

namespace dwcp::node {

class Takeover {
 public:
  explicit Takeover(FailoverContext& context) : ha_(context) {}
  // Until it is cancelled.
  Task<void> run();

 private:
  bool may_take(const acp::Guest& guest);
  std::vector<RestartRecord> orphans();
  Task<void> take_due();
  Task<bool> take(RestartRecord record);

  FailoverContext& ha_;
  std::map<std::string, TimePoint> orphaned_since_;
};

}  // namespace dwcp::node
