#include "scenarios/checkers/one_owner.hpp"

#include <algorithm>

namespace dwcp::scenarios {
namespace {

using migration::GuestState;

std::string joined(const std::set<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

}  // namespace

void OneOwner::on_guest(const GuestChange& change) {
  settled_.reset();
  auto& hosts = states_[change.vm];
  if (change.state == GuestState::absent)
    hosts.erase(change.host);
  else
    hosts[change.host] = change.state;
  if (change.state != GuestState::running || left_out_.contains(change.vm)) return;
  vms_.insert(change.vm);
  const auto running = runners(change.vm);
  if (running.size() < 2) return;
  doubled_.insert(change.vm);
  if (in_contact_since_.contains(change.vm))
    in_contact_since_[change.vm].reset();
  else
    violated(change.time, "VM '" + change.vm + "' runs on several hosts: " + joined(running));
}

void OneOwner::on_double(const std::string& vm, Duration now, bool in_contact) {
  constexpr Duration limit = std::chrono::seconds(10);
  if (!in_contact_since_.contains(vm)) return;
  std::optional<Duration>& since = in_contact_since_[vm];
  since = in_contact ? std::optional(since.value_or(now)) : std::nullopt;
  if (!since || now - *since < limit) return;
  violated(now, "VM '" + vm + "' still runs on " + joined(runners(vm)) + ", 10 s after they reconnected");
  since = Duration::max();
}

std::set<std::string> OneOwner::runners(const std::string& vm) const {
  std::set<std::string> running;
  if (const auto hosts = states_.find(vm); hosts != states_.end())
    for (const auto& [host, state] : hosts->second)
      if (state == GuestState::running && counts(vm, host)) running.insert(host);
  return running;
}

bool OneOwner::settled() const {
  if (settled_) return *settled_;
  settled_ = std::all_of(vms_.begin(), vms_.end(), [this](const std::string& vm) {
    const auto hosts = states_.find(vm);
    if (hosts == states_.end()) return false;
    if (in_contact_since_.contains(vm)) return runners(vm).size() == 1;
    std::vector<GuestState> there;
    for (const auto& [host, state] : hosts->second)
      if (counts(vm, host)) there.push_back(state);
    return there == std::vector{GuestState::running};
  });
  return *settled_;
}

void OneOwner::at_end(Duration time) {
  for (const std::string& vm : vms_) {
    std::set<std::string> paused;
    for (const auto& [host, state] : states_[vm])
      if (state == GuestState::paused && counts(vm, host)) paused.insert(host);
    const auto running = runners(vm);
    if (running.empty()) {
      lost_.insert(vm);
      violated(time, "VM '" + vm + "' runs nowhere" + (paused.empty() ? "" : "; it is paused on " + joined(paused)));
    } else if (in_contact_since_.contains(vm)) {
      if (running.size() > 1) violated(time, "VM '" + vm + "' runs on several hosts: " + joined(running));
    } else if (!paused.empty()) {
      violated(time,
               "VM '" + vm + "' runs on " + joined(running) + ", and a copy was left paused on " + joined(paused));
    }
  }
}

}  // namespace dwcp::scenarios
