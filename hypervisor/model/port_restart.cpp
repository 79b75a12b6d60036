// Guests whose host may be lost for good: a modelled guest is started anew from its UUID, as every host has the
// catalogue, and from its disks.
#include "hypervisor/model/port.hpp"

namespace dwcp::model {

Task<std::string> GuestHost::Port::definition(VmId vm) {
  co_await trouble_.before();
  if (const auto off = state_->defined.find(vm); off != state_->defined.end() && !state_->residents.contains(vm))
    co_return state_->uuid(off->second.listed);
  const State::Resident& resident = state_->resident(vm);
  for (const GuestDisk& disk : resident.guest->disks())
    if (!state_->is_shared(resident.listed, disk))
      throw Error(ErrorKind::not_supported, "disk '" + disk.config().name + "' of guest '" + vm.text +
                                                "' is on local storage; use shared storage");
  std::string uuid = state_->uuid(resident.listed);
  co_await trouble_.after();
  co_return uuid;
}

Task<void> GuestHost::Port::start(VmId vm, std::string definition) {
  std::string unanswered;
  try {
    co_await trouble_.before();
    start_now(vm, definition);
    co_await trouble_.after();
  } catch (const Unanswered& error) {
    unanswered = error.detail();
  }
  if (!unanswered.empty()) throw Error(Errc::unreachable, unanswered);
}

void GuestHost::Port::start_now(const VmId& vm, const std::string& definition) {
  const VmId listed = state_->listed(vm, definition);
  if (state_->find_listed(listed)) return;
  if (const std::string why = start_objection(listed); !why.empty()) throw Error(Errc::refused, why);
  if (state_->answers.locked)
    throw Error(ErrorKind::still_active, "another host still holds the disks of guest '" + vm.text + "'");
  if (!state_->answers.no_start.empty())
    throw Error(Errc::hypervisor_failed, "starting guest '" + vm.text + "': " + state_->answers.no_start);
  state_->boot(listed);
}

std::string GuestHost::Port::start_objection(const VmId& listed) const {
  const std::string who = " of guest '" + state_->name_of(listed).text + "' ";
  for (const DiskConfig& disk : state_->blueprint(listed)->config().disks)
    if (!state_->options.shared || !state_->options.shared->contains({state_->uuid(listed), disk.name}))
      return "disk '" + disk.name + "'" + who + "is not accessible here";
  const Bytes needed = state_->blueprint(listed)->memory(), all = state_->options.memory, used = state_->memory_used();
  if (needed + used <= all) return {};
  return to_string(needed) + who + "do not fit here: of " + to_string(all) + " " + to_string(used) + " are used";
}

Task<std::optional<std::string>> GuestHost::Port::objection(VmId vm, std::string definition) {
  co_await trouble_.before();
  std::string why = start_objection(state_->listed(vm, definition));
  co_await trouble_.after();
  co_return why;
}

Task<void> GuestHost::Port::cut_off(VmId vm) {
  co_await trouble_.before(Trouble::Priority::high);
  state_->end(vm);
  co_await trouble_.after();
}

Task<void> GuestHost::Port::power_off(VmId vm) {
  co_await trouble_.before(Trouble::Priority::high);
  state_->end(vm, migration::StopCause::shut_down);
  co_await trouble_.after();
}

Task<std::optional<migration::HostSurvey>> GuestHost::Port::survey() {
  using migration::GuestState;
  co_await trouble_.before();
  migration::HostSurvey survey{{}, state_->shutting_down};
  for (const auto& [vm, resident] : state_->residents)
    if (resident.hold == State::Hold::off)
      survey.guests.push_back({vm, state_->uuid(resident.listed), GuestState::absent, migration::StopCause::shut_down});
    else
      survey.guests.push_back(
          {vm,
           state_->uuid(resident.listed),
           state_->state_of(vm),
           {},
           true,
           resident.quarantined,
           !resident.guest->running() && !resident.quarantined && !resident.stalled &&
               (resident.hold == State::Hold::none || resident.runs == 0 || resident.outgoing || resident.giving)});
  for (const auto& [vm, off] : state_->defined)
    if (!state_->residents.contains(vm))
      survey.guests.push_back({vm, state_->uuid(off.listed), GuestState::absent, off.cause});
  for (const VmId& listed : state_->departed)
    survey.guests.push_back(
        {state_->name_of(listed), state_->uuid(listed), GuestState::absent, migration::StopCause::departed, false});
  co_await trouble_.after();
  co_return survey;
}

Task<void> GuestHost::Port::quarantine(VmId vm) {
  co_await trouble_.before();
  State::Resident& resident = state_->resident(vm);
  if (resident.outgoing) state_->cancel_outgoing(vm, resident.outgoing);
  resident.quarantined = true;
  resident.guest->pause(state_->now());
  state_->tell(resident.listed);
  co_await trouble_.after();
}

}  // namespace dwcp::model
