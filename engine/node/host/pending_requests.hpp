// Migration requests that still wait for the hypervisor, and so have no job that status could show. That wait can last
// as long as a restart of libvirtd. A request must not start a migration after its requester has given up.
#pragma once

#include <map>
#include <memory>

#include "engine/node/state/job.hpp"

namespace dwcp::node {

class PendingRequests {
 public:
  // The request is pending while its ticket exists. A ticket may outlive this object.
  struct Ticket {
    std::shared_ptr<const bool> is_cancelled;
    // Throws Error(cancelled), or Error(timed_out) after Order::accept_by.
    void require_wanted(const Order& order, TimePoint now) const;
  };

  Ticket add(const VmId& vm);
  // Cancels the guest's pending requests, and returns whether there were any.
  bool cancel(const VmId& vm);

 private:
  std::map<VmId, std::weak_ptr<bool>> cancelled_;  // the requests for one guest share a flag
};

}  // namespace dwcp::node
