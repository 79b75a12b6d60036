#include "scenarios/checkers/stands_still.hpp"

#include <algorithm>

namespace dwcp::scenarios {

using dwcp::to_string;
using migration::GuestState;

void StandsStill::on_guest(const GuestChange& change) {
  auto& hosts = states_[change.vm];
  if (change.state == GuestState::absent)
    hosts.erase(change.host);
  else
    hosts[change.host] = change.state;
  const bool runs = std::ranges::any_of(hosts, [](const auto& one) { return one.second == GuestState::running; });
  if (!runs && !hosts.empty()) {
    stopped_.emplace(change.vm, change.time);
    return;
  }
  stopped_.erase(change.vm);
  found_.erase(change.vm);
}

std::vector<std::string> StandsStill::standing() const {
  std::vector<std::string> vms;
  for (const auto& [vm, since] : stopped_) vms.push_back(vm);
  return vms;
}

void StandsStill::check(const std::string& vm, Duration now, Duration limit) {
  const Duration stood = now - stopped_.at(vm);
  if (stood <= limit || !found_.insert(vm).second) return;
  std::string where;
  for (const auto& [host, state] : states_[vm]) where += (where.empty() ? "" : " and ") + host;
  violated(now, "VM '" + vm + "' has been paused on " + where + " for longer than " + to_string(limit) +
                    ", although nothing prevented it from running");
}

}  // namespace dwcp::scenarios
