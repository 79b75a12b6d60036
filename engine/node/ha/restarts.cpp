#include "engine/node/ha/restarts.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/node/ha/doubt.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using migration::GuestInfo;
using migration::GuestState;

constexpr Duration hurry_for = std::chrono::seconds(30);
// The destination of a move that was open when the source died may have the guest: the registry's verdict comes first.
constexpr Duration verdict_goes_first = std::chrono::seconds(10);
// A guest that came, and does not run here, may be taken back by who gave it.
constexpr Duration giver_goes_first = std::chrono::minutes(1);
constexpr Duration start_again_after = std::chrono::seconds(10);

}  // namespace

std::optional<Duration> turn_to_take(Bytes guest, Bytes promised, const migration::HostResources& room) {
  if (!room.memory || !room.memory_free || room.memory->value == 0) return Restarts::spread;
  const Bytes needed = guest + promised;
  if (needed > *room.memory_free) return {};
  const Bytes used = *room.memory - std::min(*room.memory, *room.memory_free) + needed;
  return from_seconds(to_seconds(Restarts::spread) * static_cast<double>(used.value) /
                      static_cast<double>(room.memory->value));
}

Restarts::Here Restarts::here(const migration::Agent& agent, std::function<std::string()> closed, HostPlace place) {
  return {.is_ready = [&agent] { return agent.ready(); },
          .takes_guests = [closed = std::move(closed)] { return !closed || closed().empty(); },
          .is_moving =
              [&agent](const VmId& vm) {
                return std::ranges::any_of(agent.unsettled(), [&](const migration::HandOver& over) {
                  return over.vm == vm && (over.decided || !over.outgoing);
                });
              },
          .place = std::move(place)};
}

Restarts::Restarts(platform::Platform& platform, migration::Hypervisor& hypervisor,
                   std::shared_ptr<acp::Decisions> decisions, RegistryArbiter& arbiter, NodeId self)
    : platform_(platform),
      hypervisor_(hypervisor),
      decisions_(std::move(decisions)),
      arbiter_(arbiter),
      self_(std::move(self)),
      changed_(platform, platform.control()),
      writing_(platform, platform.control()) {}

const acp::Guest* Restarts::own(std::string_view guest) const {
  const acp::Guest* found = known().guest(guest);
  return found && found->restart && found->owner == self_ ? found : nullptr;
}

bool Restarts::is_protected(const std::string& guest) const {
  const acp::Guest* found = known().guest(guest);
  return found && found->restart;
}

std::string Restarts::trouble(const std::string& guest) const {
  const auto found = trouble_.find(guest);
  return found == trouble_.end() ? std::string() : found->second;
}

bool Restarts::is_awaited(const std::string& guest) {
  book_.read(known());
  const acp::Guest* found = own(guest);
  const RestartRecord* record = book_.find(guest);
  return found && record && record->wanted && (record->epoch < found->epoch || book_.is_given_back(*found));
}

Task<void> Restarts::run() {
  const auto self = shared_from_this();
  decisions_->on_change([weak = weak_from_this()](const std::string& guest) {
    const auto here = weak.lock();
    if (here && here->own(guest)) here->changed_.notify_all();
  });
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(keep_renewing());
    if (lease_) scope.spawn(keep_lease());
    if (watchdog_) scope.spawn(keep_watchdog());
    co_await watch(scope);
  };
  co_await platform::in_scope(platform_, std::move(body));
}

// Nothing is looked for more often than there can be something.
Duration Restarts::pause() {
  book_.read(known());
  if (book_.guests().empty()) return idle_for;
  const TimePoint now = platform_.now();
  const bool hurry =
      std::ranges::any_of(orphaned_, [&](const auto& orphan) { return now - orphan.second < hurry_for; });
  return hurry ? hurry_every : look_every;
}

Task<void> Restarts::watch(platform::Scope& scope) {
  const auto self = shared_from_this();
  for (;;) {
    co_await changed_.wait_until(platform_.now() + pause());
    if (!can_act()) continue;
    std::string failure;
    try {
      co_await take_over();
    } catch (const Error& error) {
      failure = error.what();
    }
    if (!failure.empty()) platform_.record("registry.not_taken_over", {{"failure", failure}});
    book_.read(known());
    std::vector<std::string> open;
    for (const auto& [id, record] : book_.guests()) {
      const acp::Guest* guest = own(id);
      if (!guest || record.epoch == guest->epoch || settling_.contains(id) || book_.is_given_back(*guest)) continue;
      const auto again = again_.find(id);
      if (again == again_.end() || platform_.now() >= again->second) open.push_back(id);
    }
    std::erase_if(came_, [&](const auto& one) { return !own(one.first); });
    for (const std::string& id : open) {
      if (settling_.size() >= starts_at_once) break;
      settling_.insert(id);
      scope.spawn(settle(id));
    }
  }
}

// ---- guests of dead hosts, and those that others could not start

// Those that may be taken now: the largest first, of equal ones in an order of this host's own, so that hosts whose
// turns come together do not want the same.
std::vector<RestartRecord> Restarts::orphans() {
  book_.read(known());
  const TimePoint now = platform_.now();
  Times since;
  std::vector<RestartRecord> all;
  for (const auto& [id, record] : book_.guests()) {
    const acp::Guest* guest = known().guest(id);
    if (!guest || !record.wanted || !may_take(*guest)) continue;
    const auto seen = orphaned_.find(id);
    since[id] = seen == orphaned_.end() ? now : seen->second;
    const bool may_be_settled = guest->intent && !known().is_dead(guest->intent->to) && !book_.is_given_back(*guest);
    if (!may_be_settled || now - since[id] >= verdict_goes_first) all.push_back(record);
  }
  orphaned_ = std::move(since);
  std::ranges::sort(all, {}, [this](const RestartRecord& guest) {
    return std::pair(~guest.memory.value, hash64(as_bytes(self_.text + "/" + guest.guest)));
  });
  return all;
}

Task<void> Restarts::take_over() {
  const std::vector<RestartRecord> guests = orphans();
  if (guests.empty() || !here_.takes_guests()) co_return;
  const migration::HostResources room = co_await hypervisor_.resources();
  Bytes promised{0};
  for (const auto& [id, record] : book_.guests())
    if (const acp::Guest* guest = own(id); guest && record.epoch < guest->epoch) promised += record.memory;
  const StartPlan planned = plan();
  for (const RestartRecord& guest : guests) {
    auto turn = turn_to_take(guest.memory, promised, room);
    const auto since = orphaned_.find(guest.guest);
    if (!turn || since == orphaned_.end()) continue;
    const auto found = planned.find(guest.guest);
    const NodeId chosen = found == planned.end() ? NodeId() : found->second.host;
    if (chosen == self_)
      turn = Duration(0);
    else if (!chosen.text.empty() && hosts_.find(self_))
      *turn += spread;
    if (platform_.now() - since->second < *turn) continue;
    if (chosen != self_ && !rule_against_me(guest.guest).empty()) continue;
    const bool taken = co_await take(guest);
    if (taken) promised += guest.memory;
  }
}

Task<bool> Restarts::take(RestartRecord guest) {
  const GuestInfo namesake = co_await hypervisor_.find(guest.vm);
  if (!namesake.uuid.empty() && namesake.uuid != guest.guest) co_return false;  // no room for two of one name
  const acp::Guest* seen = known().guest(guest.guest);
  if (!seen || !may_take(*seen)) co_return false;
  if (!known().is_dead(seen->owner)) co_return co_await take_given_back(std::move(guest));
  const NodeId from = seen->owner;
  acp::Order order = acp::TakeOver{guest.guest, from, self_, seen->highest + Epoch(1)};
  bool taken = true;
  try {
    co_await arbiter_.order(std::move(order));
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    taken = false;  // another host was faster
  }
  if (taken) platform_.record("registry.taken_over", {{"vm", guest.vm.text}, {"from", from.text}});
  co_return taken;
}

// ---- guests of this host that are not known to run here

Task<void> Restarts::settle(std::string guest) {
  const auto self = shared_from_this();
  std::string failure;
  bool settled = false;
  try {
    settled = co_await settle_now(guest);
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail()).message();
  }
  settling_.erase(guest);
  if (settled)
    again_.erase(guest);
  else
    again_[guest] = platform_.now() + (failure.empty() ? look_every : start_again_after);
  if (const RestartRecord* record = book_.find(guest); record && !failure.empty()) tell(*record, std::move(failure));
  changed_.notify_all();  // there is room for another
}

// False: it is to be looked at again.
Task<bool> Restarts::settle_now(std::string guest) {
  const RestartRecord* known_as = book_.find(guest);
  if (!own(guest) || !known_as || here_.is_moving(known_as->vm)) co_return false;
  RestartRecord record = *known_as;
  const GuestInfo info = co_await hypervisor_.find(record.vm);
  const bool is_it = info.uuid.empty() || info.uuid == guest;
  if (info.state != GuestState::absent && !is_it) {
    Failure namesake(Errc::refused, "another guest '" + record.vm.text + "' runs here, with the UUID " + info.uuid);
    co_await not_started(record, std::move(namesake));
    co_return false;
  }
  if (info.state != GuestState::absent) {
    co_await say(std::move(record), info);
    co_return true;
  }
  if (record.wanted) {
    const acp::Guest* now = own(guest);
    if (!now) co_return false;
    const TimePoint since = came_.try_emplace(guest, platform_.now()).first->second;
    const bool may_be_taken_back = !now->came_from.text.empty() && !known().is_dead(now->came_from);
    if (may_be_taken_back && platform_.now() - since < giver_goes_first) co_return false;
    // Two hosts that took guests at once did not know of each other: of what was decided before, each does now.
    if (record.epoch < now->epoch) co_await decisions_->refresh();
    if (const std::string rule = rule_against_me(guest); !rule.empty())
      co_return co_await leave_to_others(std::move(record), rule);
    co_await start(record);
  }
  const acp::Guest* now = own(guest);
  if (!now) co_return false;
  record.epoch = now->epoch;
  co_await keep(std::move(record));
  co_return true;
}

// Exactly once: it runs nowhere, and from here on nobody else may start it.
Task<void> Restarts::start(RestartRecord record) {
  const TimePoint asked = platform_.now();
  co_await decisions_->refresh();
  book_.read(known());
  const acp::Guest* now = own(record.guest);
  if (!now || book_.is_given_back(*now))
    throw Error(Errc::ownership_conflict, "guest '" + record.vm.text + "' is another host's by now, or may be");
  if (known().is_dead(self_))
    throw Error(Errc::ownership_conflict, "this host is taken for dead: guest '" + record.vm.text +
                                              "' may be started elsewhere until it has said that it is back");
  if (!now->came_from.text.empty()) {
    // Whoever gave it could still take it back: not under a later epoch.
    acp::Order ours = acp::Claim{record.guest, self_, now->highest + Epoch(1)};
    co_await arbiter_.order(std::move(ours));
    co_await decisions_->refresh();
    if (!own(record.guest)) throw Error(Errc::ownership_conflict, "guest '" + record.vm.text + "' was taken over");
  }
  if (Doubt::about(known(), self_).state == Doubt::State::none) safe_at_ = asked;
  co_await make_good();
  std::string definition = unpack_definition(record.packed).value();
  Failure failure;
  try {
    co_await restarting_of(hypervisor_).start(record.vm, std::move(definition));
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  }
  if (failure.code) co_await not_started(record, std::move(failure));
  tries_.erase(record.guest);
  seen_.insert(record.guest);
  platform_.record("registry.restarted", {{"vm", record.vm.text}});
  tell(record, {});
}

Task<void> Restarts::give_up_taken() {
  const auto self = shared_from_this();
  co_await decisions_->refresh();
  const std::vector<VmId> here = co_await hypervisor_.list();
  for (const VmId& vm : here) {
    const GuestInfo info = co_await hypervisor_.find(vm);
    const acp::Guest* guest = known().guest(info.uuid.empty() ? vm.text : info.uuid);
    if (!guest || !guest->restart || guest->owner == self_ || here_.is_moving(vm)) continue;
    const std::string owner = guest->owner.text;
    co_await restarting_of(hypervisor_).cut_off(vm);
    platform_.record("registry.given_up", {{"vm", vm.text}, {"owner", owner}});
  }
}

}  // namespace dwcp::node
