// The hypervisor, asked for the guest of an entry: a name alone may be another guest's by now.
#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration again_first = std::chrono::milliseconds(200);
constexpr Duration again_longest = std::chrono::seconds(10);

bool is_another(const GuestInfo& guest, const Entry& entry) {
  return !guest.uuid.empty() && !entry.uuid.empty() && guest.uuid != entry.uuid;
}

}  // namespace

bool may_be_mended(const Error& error) {
  return error.code() == Errc::hypervisor_failed || error.code() == Errc::unreachable;
}

Task<GuestInfo> Agent::State::look_at(const Entry& entry) {
  GuestInfo guest = co_await hypervisor.find(entry.vm);
  if (is_another(guest, entry)) guest = GuestInfo{};
  co_return guest;
}

Task<void> Agent::State::resume(const Entry& entry) {
  const GuestInfo guest = co_await hypervisor.find(entry.vm);
  if (is_another(guest, entry))
    throw Error(Errc::not_found, "VM '" + entry.vm.text + "' on node '" + config.node.text +
                                     "' is now a different guest, with UUID " + guest.uuid);
  co_await hypervisor.resume(entry.vm);
}

Task<bool> Agent::State::resume_what_is_left(const Entry& entry) {
  try {
    co_await resume(entry);
    co_return true;
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    platform.record("migration.guest_gone", {{"vm", entry.vm.text}, {"reason", error.detail()}});
  }
  co_return false;
}

Task<void> Agent::State::discard(const Entry& entry) {
  const GuestInfo guest = co_await hypervisor.find(entry.vm);
  if (!is_another(guest, entry)) co_await hypervisor.discard(entry.vm);
}

Task<void> Agent::State::switch_off(const Entry& entry) {
  const GuestInfo guest = co_await hypervisor.find(entry.vm);
  if (!is_another(guest, entry)) co_await hypervisor.switch_off(entry.vm);
}

Task<void> Agent::State::at_once_or_later(VmId vm, std::string what, Act act) {
  try {
    co_return co_await act();
  } catch (const Error& error) {
    if (!may_be_mended(error)) throw;
  }
  const auto pending = std::shared_ptr<void>(
      nullptr, [self = shared_from_this(), entry = deferred.insert(vm)](void*) { self->deferred.erase(entry); });
  Act tracked = [act = std::move(act), pending] { return act(); };
  scope.spawn(until_done(std::move(vm), std::move(what), std::move(tracked)));
}

Task<void> Agent::State::until_done(VmId vm, std::string what, Act act) {
  const auto self = shared_from_this();
  for (Backoff backoff(again_first, again_longest);; backoff.grow()) {
    std::string failure;
    try {
      co_await act();
      co_return;
    } catch (const Error& error) {
      if (!may_be_mended(error)) throw;
      failure = Failure(error.code(), error.detail()).message();
    }
    platform.record("migration.not_concluded",
                    {{"vm", vm.text}, {"what", what}, {"failure", failure}, {"retry_in_ns", backoff.pause()}});
    co_await platform::sleep_for(platform, backoff.pause());
  }
}

}  // namespace dwcp::migration
