// libvirtd's worker pool and per-guest job lock, and the operator's commands that pass through them.
#include <algorithm>

#include "hypervisor/model/host_state.hpp"

namespace dwcp::model {

unsigned GuestHost::State::busy_workers() const {
  const auto migrates = [](const auto& entry) {
    return entry.second.outgoing || (entry.second.giving && entry.second.giving->served);
  };
  const auto waits = [time = now()](const Call& call) { return call.deadline && time < *call.deadline; };
  return static_cast<unsigned>(std::ranges::count_if(residents, migrates) + std::ranges::count_if(calls, waits));
}

bool GuestHost::State::has_free_worker() const {
  return options.workers == 0 || residents.size() + calls.size() < options.workers || busy_workers() < options.workers;
}

bool GuestHost::State::admits(const VmId& name, Job job) const {
  const auto found = residents.find(name);
  if (job == Job::none || found == residents.end()) return true;
  const Resident& guest = found->second;
  if (guest.late && guest.late->missing() > 0) return false;
  return job != Job::modify || !(guest.outgoing || guest.giving);
}

bool GuestHost::State::submit(Call call) {
  if (calls.size() >= calls_max) return false;
  calls.push_back(std::move(call));
  serve_calls();
  return true;
}

void GuestHost::State::serve_calls() {
  for (std::size_t i = 0; i < calls.size();) {
    Call& call = calls[i];
    const bool failed = !residents.contains(call.name) || (call.deadline && now() >= *call.deadline);
    if (!call.deadline && has_free_worker()) call.deadline = now() + job_wait_max;
    if (!failed && !(call.deadline && admits(call.name, call.job))) {
      ++i;
      continue;
    }
    const Call served = std::move(call);
    calls.erase(calls.begin() + static_cast<std::ptrdiff_t>(i));
    if (!failed && can_execute(served.name, served.command)) execute(served.name, served.command);
    i = 0;  // an earlier call may get its worker
  }
}

bool GuestHost::State::can_execute(const VmId& name, GuestCommand command) const {
  const Resident& guest = residents.at(name);
  if (command == GuestCommand::suspend) return guest.guest->running();
  if (guest.came && guest.runs == 0) return false;  // not committed yet
  if (command == GuestCommand::resume) return guest.hold == Hold::paused;
  return !(guest.outgoing && guest.outgoing->status().guest_stopped) && !(guest.giving && guest.giving->given);
}

void GuestHost::State::execute(const VmId& name, GuestCommand command) {
  Resident& target = resident(name);
  if (command_observer) command_observer(target.listed, command);
  OperatorSettings& settings = target.guest->settings();
  if (command == GuestCommand::edit) {
    ++settings.definition;
  } else if (command == GuestCommand::suspend) {
    settings.suspended = true;
    target.hold = Hold::paused;
    target.guest->pause(now());
    tell(target.listed);
  } else {
    settings.suspended = false;
    target.hold = Hold::none;
    run(target);
  }
}

bool GuestHost::suspend(const VmId& vm) {
  return is_running(vm) && state_->submit({state_->name_of(vm), State::Job::suspend, GuestCommand::suspend});
}

bool GuestHost::resume(const VmId& vm) {
  const VmId name = state_->name_of(vm);
  return state_->find_listed(vm) != nullptr && state_->can_execute(name, GuestCommand::resume) &&
         state_->submit({name, State::Job::modify, GuestCommand::resume});
}

bool GuestHost::edit(const VmId& vm) {
  const VmId name = state_->name_of(vm);
  return state_->find_listed(vm) != nullptr && state_->can_execute(name, GuestCommand::edit) &&
         state_->submit({name, State::Job::none, GuestCommand::edit});
}

bool GuestHost::pause_on_io_error(const VmId& vm) {
  if (!is_running(vm)) return false;
  state_->execute(state_->name_of(vm), GuestCommand::suspend);
  return true;
}

unsigned GuestHost::busy_workers() const { return state_->busy_workers(); }

void GuestHost::observe_commands(CommandObserver observer) { state_->command_observer = std::move(observer); }

}  // namespace dwcp::model
