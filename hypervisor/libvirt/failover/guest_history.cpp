#include "hypervisor/libvirt/failover/guest_history.hpp"

#include <libvirt/libvirt.h>

#include <algorithm>
#include <array>
#include <fstream>

namespace dwcp::libvirt {
namespace {

using migration::StopCause;
using Mark = GuestHistory::Mark;

constexpr int history_version = 1;
constexpr std::size_t undefined_max = 4096;  // remembered guests that libvirt no longer has

// None: libvirt does not know. A saved guest has the same reason after a reboot, which must not keep it off.
std::optional<Mark> mark_for_stop(const DomainStatus& domain, bool ran_since_boot) {
  if (domain.state == VIR_DOMAIN_CRASHED) return Mark::shut_down;  // preserved for inspection, by <on_crash>
  switch (domain.reason) {
    case VIR_DOMAIN_SHUTOFF_SHUTDOWN:
    case VIR_DOMAIN_SHUTOFF_DESTROYED:
    case VIR_DOMAIN_SHUTOFF_FROM_SNAPSHOT:
      return Mark::shut_down;
    case VIR_DOMAIN_SHUTOFF_SAVED:
      return ran_since_boot ? std::optional(Mark::shut_down) : std::nullopt;
    case VIR_DOMAIN_SHUTOFF_CRASHED:
    case VIR_DOMAIN_SHUTOFF_DAEMON:
      return Mark::crashed;
    case VIR_DOMAIN_SHUTOFF_MIGRATED:
      return Mark::departed;
    default:
      return {};
  }
}

StopCause cause_for(Mark mark) {
  constexpr std::array causes{StopCause::unknown,   StopCause::fenced,  StopCause::fenced,
                              StopCause::shut_down, StopCause::crashed, StopCause::departed};
  return causes.at(static_cast<std::size_t>(mark));
}

}  // namespace

GuestHistory::GuestHistory(std::filesystem::path directory) : directory_(std::move(directory)) {
  std::filesystem::create_directories(directory_ / "migrating");
  for (const auto& file : std::filesystem::directory_iterator(directory_ / "migrating"))
    interrupted_.insert(file.path().filename());
  for (const auto& file : std::filesystem::directory_iterator(directory_)) {
    if (file.is_directory()) continue;
    std::ifstream in(file.path());
    Entry& entry = entries_[file.path().filename()];  // a damaged file still shows that the guest ran
    int version = 0;
    unsigned mark = 0;
    if (in >> version >> mark >> entry.id && version == history_version &&
        mark <= static_cast<unsigned>(Mark::departed))
      entry.mark = static_cast<Mark>(mark);
    std::getline(in.ignore(), entry.name);
  }
}

// A full /run must not prevent a guest from being stopped, so the entry is then kept in memory only.
void GuestHistory::store(const std::string& uuid, const Entry& entry) {
  if (std::exchange(entries_[uuid], entry) == entry) return;
  std::ofstream(directory_ / uuid) << history_version << ' ' << static_cast<int>(entry.mark) << ' ' << entry.id << ' '
                                   << entry.name << '\n';
}

void GuestHistory::erase(const std::string& uuid) {
  std::error_code ignored;
  std::filesystem::remove(directory_ / uuid, ignored);
  entries_.erase(uuid);
}

migration::SurveyedGuest GuestHistory::observe(const DomainStatus& domain) {
  migration::SurveyedGuest guest{VmId(domain.name), domain.uuid};
  const auto known = entries_.find(domain.uuid);
  const bool ran = known != entries_.end();
  if (domain.state == VIR_DOMAIN_SHUTOFF || domain.state == VIR_DOMAIN_CRASHED) {
    const auto mark = mark_for_stop(domain, ran);
    const bool by_dwcp = ran && cause_for(known->second.mark) == StopCause::fenced && mark == Mark::shut_down;
    if (mark) store(domain.uuid, {by_dwcp ? Mark::fenced : *mark, 0, domain.name});
    guest.cause = mark || ran ? cause_for(entries_.at(domain.uuid).mark) : StopCause::host_boot;
    return guest;
  }
  const auto has = [&](Mark mark) { return ran && known->second.id == domain.id && known->second.mark == mark; };
  const bool running = domain.state == VIR_DOMAIN_RUNNING || domain.state == VIR_DOMAIN_BLOCKED;
  guest.state = running ? migration::GuestState::running : migration::GuestState::paused;
  guest.quarantined = !running && has(Mark::quarantined);
  if (running && !has(Mark::fenced)) store(domain.uuid, {Mark::ran, domain.id, domain.name});
  return guest;
}

std::vector<migration::SurveyedGuest> GuestHistory::update(const std::vector<DomainStatus>& domains) {
  const std::lock_guard lock(mutex_);
  std::vector<migration::SurveyedGuest> guests;
  std::map<std::string, Entry> undefined = entries_;
  for (const DomainStatus& domain : domains) {
    guests.push_back(observe(domain));
    undefined.erase(domain.uuid);
  }
  for (const std::string& name : std::set(interrupted_)) {
    const auto guest = std::ranges::find(guests, VmId(name), &migration::SurveyedGuest::vm);
    if (guest != guests.end() && guest->state == migration::GuestState::paused)
      guest->awaits_hand_over = true;
    else
      end_migration(name);
  }
  for (const auto& [uuid, entry] : undefined) {
    const bool by_dwcp = cause_for(entry.mark) == StopCause::fenced;  // a transient guest
    guests.push_back({VmId(entry.name), uuid, migration::GuestState::absent,
                      by_dwcp ? StopCause::fenced : StopCause::departed, false});
    if (guests.size() > domains.size() + undefined_max) erase(uuid);
  }
  return guests;
}

void GuestHistory::mark(const DomainStatus& domain, Mark mark) {
  const std::lock_guard lock(mutex_);
  store(domain.uuid, {mark, domain.id, domain.name});
}

void GuestHistory::end_migration(const std::string& name) {
  std::error_code ignored;
  std::filesystem::remove(directory_ / "migrating" / name, ignored);
  interrupted_.erase(name);
}

void GuestHistory::set_migrating(const VmId& vm, bool migrating) {
  const std::string& name = vm.text;
  if (name.empty() || name.starts_with('.') || name.contains('/')) return;  // a peer chooses the name
  const std::lock_guard lock(mutex_);
  end_migration(name);
  if (migrating) std::ofstream(directory_ / "migrating" / name).flush();
}

bool GuestHistory::is_quarantined(const VmId& vm) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(entries_, [&](const auto& entry) {
    return entry.second.name == vm.text && entry.second.mark == Mark::quarantined;
  });
}

void GuestHistory::forget(const VmId& vm) {
  set_migrating(vm, false);
  const std::lock_guard lock(mutex_);
  for (const auto& [uuid, entry] : std::map(entries_))
    if (entry.name == vm.text) erase(uuid);
}

}  // namespace dwcp::libvirt
