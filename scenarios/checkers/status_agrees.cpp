#include "scenarios/checkers/status_agrees.hpp"

namespace dwcp::scenarios {

std::string status_difference(const ClusterStatus& reported, const ClusterStatus& actual) {
  const auto shown_alive = [&](const std::string& host) {
    return reported.alive.contains(host) && reported.alive.at(host);
  };
  for (const auto& [host, alive] : actual.alive)
    if (alive != shown_alive(host))
      return "host '" + host +
             (alive ? "' is reachable, but is not reported as alive" : "' is down, but is reported as alive");
  const auto where = [](const std::string& host) { return host.empty() ? "nowhere" : "on " + host; };
  for (const auto& [vm, guest] : actual.guests) {
    const auto shown = reported.guests.contains(vm) ? reported.guests.at(vm) : ClusterStatus::Guest();
    if (!shown_alive(guest.host) && !shown_alive(shown.host)) continue;
    if (shown.host != guest.host)
      return "VM '" + vm + "' runs " + where(guest.host) + ", but is reported " + where(shown.host);
    if (shown.is_protected != guest.is_protected)
      return "VM '" + vm + "' is wrongly reported as " + (shown.is_protected ? "protected" : "unprotected");
  }
  return {};
}

}  // namespace dwcp::scenarios
