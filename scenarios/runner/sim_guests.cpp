#include "scenarios/runner/sim_guests.hpp"

#include <algorithm>

#include "scenarios/format/paths.hpp"
#include "scenarios/runner/sim_availability.hpp"

namespace dwcp::scenarios {
namespace {

// What an agent takes to notice that a former one left a guest standing, that a path is back, or that a peer is: it
// asks again after at most ten seconds, and waits as long for an answer.
constexpr Duration time_to_notice = std::chrono::seconds(20);

}  // namespace

bool SimGuests::has(const std::string& vm) const {
  return std::ranges::any_of(
      hosts_, [&](const auto& host) { return host.second->guests().state(VmId(vm)) != migration::GuestState::absent; });
}

// Of a guest whose memory lies on two hosts, post-copy's, what the one has is worth nothing without the other.
std::vector<DisksWhole::Disk> disks_of(const model::GuestHost& host, const std::string& vm) {
  std::vector<DisksWhole::Disk> disks;
  const model::GuestReport report = host.report(VmId(vm));
  for (const model::DiskReport& disk : report.disks)
    disks.push_back({disk.name, disk.wrong_blocks, disk.had_two_writers});
  return disks;
}

void SimGuests::note_stopped(const VmId& vm, const std::string& host, Duration now) {
  if (!experiment_.protected_vms().contains(vm.text))
    off_[vm.text] = host;
  else if (experiment_.host_of(vm.text) == host && !experiment_.replication().follows(vm.text))
    experiment_.host_lost(vm.text, host);
  for (const auto& [name, one] : hosts_)
    if (const model::GuestReport report = one->guests().report(vm); report.missing_pages > 0 || report.owed)
      experiment_.leave_out(vm.text, now, "in post-copy between two hosts, of which " + host + " lost its power");
}

void SimGuests::lose_power(const std::string& host, Duration now) {
  for (const VmId& vm : hosts_.at(host)->guests().guests()) note_stopped(vm, host, now);
  experiment_.outages().host_down(host, now, is_lost(host));
  stopping_.erase(host);
  hosts_.at(host)->lose_power();
}

void SimGuests::shut_down_host(const std::string& host, Duration now) {
  for (const VmId& vm : hosts_.at(host)->guests().guests()) note_stopped(vm, host, now);
  experiment_.outages().host_down(host, now, false);
  stopping_.insert(host);
  hosts_.at(host)->stop_guests();
}

void SimGuests::lose_for_good(const std::string& host, Duration now) {
  lost_.insert(host);
  for (const VmId& vm : hosts_.at(host)->guests().guests()) {
    if (experiment_.protected_vms().contains(vm.text)) continue;
    if (experiment_.replication().follows(vm.text))
      experiment_.owners().shut_down(vm.text);  // until a `failover` event
    else
      experiment_.leave_out(vm.text, now, "on " + host + ", which was lost permanently");
  }
  lose_power(host, now);
}

void SimGuests::crash_qemu(const std::string& vm, Duration now) {
  const std::string host = experiment_.host_of(vm);
  if (host.empty()) return;
  note_stopped(VmId(vm), host, now);
  hosts_.at(host)->guests().crash(VmId(vm));
}

void SimGuests::virsh(const VirshFault& command, Duration now) {
  const VmId vm(command.vm);
  const auto hypervisor = [this](const std::string& host) -> model::GuestHost& {
    if (host.empty()) throw Error(ErrorKind::precondition, "the guest is not in a state for this command");
    SimHost& found = *hosts_.at(host);
    if (!found.machine().powered() || stopping_.contains(host))
      throw Error(Errc::unreachable, "host '" + host + "' is down");
    return found.guests();
  };
  const std::string source = experiment_.host_of(command.vm);
  for (const auto& [name, host] : hosts_) {
    if (command.command == VirshCommand::resume && host->guests().resume(vm)) return;
    if (command.command == VirshCommand::edit && host->guests().edit(vm)) return;
    // After an offline migration.
    if (const auto off = shut_down_.find(command.vm); off != shut_down_.end() && !off->second.empty() &&
                                                      host->guests().is_shut_off(vm) &&
                                                      !hosts_.at(off->second)->guests().is_shut_off(vm))
      off->second = name;
  }
  if (command.command == VirshCommand::resume) throw Error(ErrorKind::precondition, "the guest is not suspended");
  if (command.command == VirshCommand::edit)
    throw Error(ErrorKind::precondition, "the guest is shut off, or in its switchover");
  if (command.command == VirshCommand::suspend) {
    if (!hypervisor(source).suspend(vm)) throw Error(ErrorKind::busy, "the hypervisor has too many pending calls");
    return;
  }
  if (command.command == VirshCommand::migrate) {
    model::GuestHost& guests = hypervisor(source);
    if (!reach(source, command.host)) throw Error(Errc::unreachable, "host '" + command.host + "' is unreachable");
    guests.migrate_directly(vm, hypervisor(command.host));
  } else if (command.command == VirshCommand::shutdown) {
    model::GuestHost& guests = hypervisor(source);
    if (guests.report(vm).missing_pages > 0) experiment_.leave_out(command.vm, now, "shut down during post-copy");
    experiment_.owners().shut_down(command.vm);
    shut_down_[command.vm] = source;
    guests.destroy(vm);
  } else if (!command.host.empty()) {
    if (has(command.vm)) experiment_.expect_double(command.vm);
    if (!hypervisor(command.host).is_shut_off(vm)) experiment_.operator_state().forget_edits(command.vm);
    hypervisor(command.host).boot(vm);
  } else {
    hypervisor(has(command.vm) || experiment_.owners().must_run(command.vm) ? "" : shut_down_[command.vm]).boot(vm);
  }
  if (command.command != VirshCommand::shutdown) experiment_.unregistered_vms().insert(command.vm);
}

void SimGuests::destroy(const std::string& vm, Duration now) {
  experiment_.leave_out(vm, now, "forcibly powered off");
  const std::string runner = experiment_.host_of(vm);
  for (const auto& [name, host] : hosts_)
    if (runner.empty() || runner == name) host->guests().destroy(VmId(vm));
}

void SimGuests::look(Duration now, const SimAvailability& availability) {
  // Whoever looks after the guests starts one that was on such a machine, and is on none now.
  std::erase_if(off_, [&](const auto& one) {
    const auto& [vm, host] = one;
    if (!experiment_.host_of(vm).empty() || !experiment_.is_judged(vm)) return true;
    if (has(vm) || !hosts_.at(host)->ready() || stopping_.contains(host)) return false;
    if (experiment_.replication().is_failing_over(vm)) return false;
    try {
      hosts_.at(host)->guests().boot(VmId(vm));
    } catch (const Error& error) {
      if (error.code() != Errc::already_exists) throw;
      return false;  // another of its name has come, and has to leave first
    }
    return true;
  });
  StandsStill& still = experiment_.stands_still();
  for (const std::string& vm : still.standing()) {
    if (!experiment_.is_judged(vm)) continue;
    if (could_run(vm, availability))
      still.check(vm, now, limit_of(vm));
    else
      still.excuse(vm, now);
  }
}

bool SimGuests::reach(const std::string& a, const std::string& b) const {
  const auto whole = [this](const Path& path) {
    return std::ranges::all_of(path.links, [this](std::size_t link) { return links_.carries(link); });
  };
  return std::ranges::any_of(paths_between(scenario_.topology, a, b), whole);
}

// A guest that was given away needs both hosts, any other the one that it comes from.
bool SimGuests::could_run(const std::string& vm, const SimAvailability& availability) const {
  const Attempt* last = nullptr;
  for (const Attempt& attempt : experiment_.attempts())
    if (attempt.event->vm == vm && !attempt.from.empty()) last = &attempt;
  if (last == nullptr) return true;
  if (!hosts_.at(last->from)->ready() || hosts_.at(last->from)->guests().answers().never) return false;
  if (scenario_.cluster && !availability.has_quorum(last->from)) return false;  // only the registry knows the owner
  if (!last->decided && hosts_.at(last->from)->guests().state(VmId(vm)) != migration::GuestState::absent) return true;
  SimHost& to = *hosts_.at(last->event->to);
  return to.ready() && !to.guests().answers().never && reach(last->from, last->event->to);
}

Duration SimGuests::limit_of(const std::string& vm) const {
  Duration limit = migration::Policy().switchover_timeout;
  for (const Attempt& attempt : experiment_.attempts())
    if (attempt.event->vm == vm) limit = attempt.event->policy.switchover_timeout;
  return limit + (scenario_.faults.empty() ? Duration(0) : time_to_notice);
}

std::vector<OperatorState::Copy> SimGuests::copies_of(const std::string& vm) const {
  std::vector<OperatorState::Copy> copies;
  for (const auto& [name, host] : hosts_) {
    if (host->guests().state(VmId(vm)) == migration::GuestState::absent) continue;
    const model::GuestReport report = host->guests().report(VmId(vm));
    copies.push_back({name, report.state == migration::GuestState::running, report.definition});
  }
  return copies;
}

bool SimGuests::settled() const {
  return std::ranges::all_of(experiment_.operator_state().vms(), [this](const std::string& vm) {
    return std::ranges::count_if(hosts_, [id = VmId(vm)](const auto& host) {
             return host.second->guests().state(id) != migration::GuestState::absent;
           }) <= 1;
  });
}

// Pages that came after their guest ran are compared now.
void SimGuests::at_end(Duration now) {
  OperatorState& expected = experiment_.operator_state();
  for (const std::string& vm : expected.vms()) {
    const auto copies = copies_of(vm);
    const auto is_off = [&](const auto& host) { return host.second->guests().is_shut_off(VmId(vm)); };
    if (!copies.empty() || std::ranges::none_of(hosts_, is_off)) expected.check(vm, now, copies);
  }
  for (const auto& [vm, ignored] : scenario_.vms) {
    const std::string runner = experiment_.host_of(vm);
    if (runner.empty() || !experiment_.is_judged(vm)) continue;
    const std::size_t wrong = hosts_.at(runner)->guests().report(VmId(vm)).wrong_pages.size();
    if (wrong > 0 && experiment_.wrong_pages(vm) == 0)
      experiment_.found(
          "memory_equal", now,
          "VM '" + vm + "': " + std::to_string(wrong) + " pages on " + runner + " differ from the source");
  }
}

}  // namespace dwcp::scenarios
