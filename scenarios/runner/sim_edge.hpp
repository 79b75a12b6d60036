// The metrics `edge.*` of a simulated world.
#pragma once

#include "scenarios/runner/sim_guests.hpp"

namespace dwcp::scenarios {

class SimEdge {
 public:
  // The references outlive this object.
  SimEdge(const Scenario& scenario, const SimGuests::Hosts& hosts, const SimLinkFaults& faults);

  bool empty() const { return edge_.empty(); }
  void agent_started(const std::string& host, Duration now);
  void look(Duration now);
  // `result` has its links already.
  void add_metrics(reports::Result& result, Duration now) const;

 private:
  bool all_reconnected() const;

  const Scenario& scenario_;
  const SimGuests::Hosts& hosts_;
  const SimLinkFaults& faults_;
  std::vector<std::string> core_, edge_;
  std::set<std::string> started_;
  std::optional<Duration> restarted_, reconnect_max_;
  std::map<std::string, Bytes> relayed_now_;  // by core host, in the current run of its agent
  Bytes relayed_{0};
  std::size_t connected_ = 0;
};

}  // namespace dwcp::scenarios
