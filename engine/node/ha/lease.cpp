// A host that hears no majority may be taken for dead: it ends its protected guests before others start them.
#include <algorithm>

#include "engine/node/ha/restarts.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr int questions_in_lease = 6;

}  // namespace

// An answer proves that there was a majority when it was asked for. Whatever stops this agent for a while, the time
// since then is what counts.
Task<void> Restarts::keep_lease() {
  const auto self = shared_from_this();
  const Duration between = *lease_ / questions_in_lease;
  TimePoint heard = platform_.now();
  for (;;) {
    const bool bound = has_protected() || counting_;
    co_await platform::sleep_for(platform_, bound ? between : idle_for);
    const TimePoint asked = platform_.now();
    if (!bound) {
      heard = asked;  // whoever starts a guest has asked
      continue;
    }
    bool answered = true;
    try {
      co_await platform::with_deadline(platform_, between, "a majority", decisions_->refresh());
    } catch (const Error&) {
      answered = false;
    }
    if (answered) answered = !co_await is_doubted();
    if (answered) heard = *(safe_at_ = asked);
    // The next answer would come too late.
    if (platform_.now() + between * 2 - heard < *lease_) continue;
    const bool ended = co_await end_protected();
    if (ended) safe_at_ = asked;
  }
}

bool Restarts::has_protected() {
  book_.read(known());
  return std::ranges::any_of(book_.guests(), [this](const auto& guest) { return own(guest.first); });
}

// They are started again here when the cluster says that they still belong here. False: one may run on.
Task<bool> Restarts::end_protected() {
  bool all = true;
  book_.read(known());
  std::vector<RestartRecord> guests;
  for (const auto& [id, record] : book_.guests())
    if (own(id)) guests.push_back(record);
  for (const RestartRecord& guest : guests) {
    std::string failure;
    bool ended = false;
    try {
      const migration::GuestInfo info = co_await hypervisor_.find(guest.vm);
      const bool is_it = info.uuid.empty() || info.uuid == guest.guest;
      ended = is_it && info.state != migration::GuestState::absent && !here_.is_moving(guest.vm);
      if (ended) co_await restarting_of(hypervisor_).cut_off(guest.vm);
    } catch (const Error& error) {
      failure = error.detail();
    }
    if (!ended && failure.empty()) continue;
    all = all && failure.empty();
    if (failure.empty()) seen_.erase(guest.guest);
    platform_.record("registry.lease_over", {{"vm", guest.vm.text}, {"failure", failure}});
  }
  co_return all;
}

}  // namespace dwcp::node
