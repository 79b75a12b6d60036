#include "engine/node/ha/local_guests.hpp"

namespace dwcp::node {

// For a hypervisor that does not know why guests stop: one that vanishes while the agent runs counts as shut down.
Task<migration::HostSurvey> LocalGuests::survey_by_listing() {
  migration::HostSurvey survey;
  for (const auto& [id, guest] : last_.guests)
    survey.guests.push_back({guest.vm, guest.uuid, migration::GuestState::absent, guest.cause});
  const std::vector<VmId> active = co_await hypervisor_.list();
  for (const VmId& vm : active) {
    const migration::GuestInfo info = co_await hypervisor_.find(vm);
    survey.guests.push_back({vm, info.uuid, info.state, migration::StopCause::shut_down});
  }
  co_return survey;
}

Task<LocalSurvey> LocalGuests::survey() {
  std::optional<migration::HostSurvey> reported;
  if (auto* const able = dynamic_cast<migration::Restarting*>(&hypervisor_)) reported = co_await able->survey();
  if (!reported) reported = co_await survey_by_listing();
  last_ = {{}, reported->shutting_down};
  for (const migration::SurveyedGuest& guest : reported->guests)
    last_.guests[guest.uuid.empty() ? guest.vm.text : guest.uuid] = guest;
  if (const auto observer = observer_.lock()) (*observer)(last_);
  co_return last_;
}

Task<void> LocalGuests::power_off(std::string id, VmId vm) {
  co_await restarting_of(hypervisor_).cut_off(std::move(vm));
  last_.guests.erase(id);
}

Task<RestartRecord> LocalGuests::describe(VmId vm, ByteVector packed, bool replicated) {
  const migration::GuestInfo info = co_await hypervisor_.find(vm);
  if (info.state == migration::GuestState::absent) throw Error(Errc::not_found, "guest '" + vm.text + "' has stopped");
  std::string definition(replicated_definition);
  if (!replicated) definition = co_await restarting_of(hypervisor_).definition(vm);
  if (const auto before = unpack_definition(packed); !before || *before != definition)
    packed = pack_definition(vm, definition).value();
  RestartRecord record{info.uuid.empty() ? vm.text : info.uuid, vm, info.memory, info.vcpus};
  record.packed = std::move(packed);
  write(record).value();  // throws if it is too large
  co_return record;
}

}  // namespace dwcp::node
