// Decides from the state of a simulated world whether its cluster can be expected to restart a protected guest.
#pragma once

#include "scenarios/runner/sim_fencing.hpp"

namespace dwcp::scenarios {

class SimAvailability {
 public:
  // All references outlive this object.
  SimAvailability(const Scenario& scenario, const SimGuests::Hosts& hosts, const SimLinkFaults& links,
                  const SimFencing& fencing, Experiment& experiment)
      : scenario_(scenario), hosts_(hosts), links_(links), fencing_(fencing), experiment_(experiment) {}

  // As HostControl::in_contact().
  bool in_contact(const std::string& a, const std::string& b) const;
  // Requires a cluster, and a running agent on the host.
  bool has_quorum(const std::string& host) const;
  // Call this periodically; it feeds the checker protected_runs.
  void check(Duration now);
  // A protected guest runs on a host that its lease or a fence may still stop.
  bool fencing_pending() const { return fencing_pending_; }

 private:
  bool is_healthy(const std::string& host) const;
  bool has_capacity(const std::string& host, const std::string& vm) const;
  bool is_registered(const std::string& vm, const std::string& host) const;
  void check_manual_changes(Duration now);
  bool can_fence(const std::string& by, const std::string& host) const;

  const Scenario& scenario_;
  const SimGuests::Hosts& hosts_;
  const SimLinkFaults& links_;
  const SimFencing& fencing_;
  Experiment& experiment_;
  std::map<std::string, std::string> last_host_;  // by protected VM
  Duration next_check_{0};
  bool fencing_pending_ = false;
};

}  // namespace dwcp::scenarios
