#include "engine/node/ha/restarts.hpp"

#include <algorithm>

#include "engine/node/ha/housekeeping.hpp"
#include "engine/node/ha/reconciler.hpp"
#include "engine/node/ha/takeover.hpp"

namespace dwcp::node {

struct Restarts::Parts {
  Parts(platform::Platform& platform, migration::Hypervisor& hypervisor, std::shared_ptr<acp::Decisions> decisions,
        RegistryArbiter& arbiter, NodeId self)
      : ha{platform,
           {platform, std::move(decisions), arbiter, std::move(self)},
           LocalGuests(hypervisor),
           LocalState(platform)} {}

  FailoverContext ha;
  Lease lease{ha};
  Reconciler reconciler{ha, lease};
  Takeover takeover{ha};
  Housekeeping housekeeping{ha};
};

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
    : parts_(std::make_shared<Parts>(platform, hypervisor, decisions, arbiter, std::move(self))) {
  decisions->on_change([weak = std::weak_ptr(parts_)](const std::string& guest) {
    const auto parts = weak.lock();
    if (parts && parts->ha.store.is_protected(guest) &&
        (parts->ha.store.own(guest) || parts->ha.guests.last().guests.contains(guest)))
      parts->reconciler.wake();
  });
}

void Restarts::know(Here here) { parts_->ha.here = std::move(here); }
void Restarts::know_peers(Peers peers) { parts_->ha.peers = std::move(peers); }
void Restarts::hold_lease(Duration lease, std::optional<WatchdogConfig> watchdog) {
  parts_->lease.configure(lease, std::move(watchdog));
}

Task<void> Restarts::run() {
  const auto parts = parts_;
  co_await parts->ha.state.load();
  std::function<Task<void>(platform::Scope&)> body = [parts](platform::Scope& scope) {
    scope.spawn(parts->ha.state.run());
    scope.spawn(parts->takeover.run());
    scope.spawn(parts->housekeeping.run());
    parts->lease.start(scope);
    return parts->reconciler.run(scope);
  };
  co_await platform::in_scope(parts->ha.platform, std::move(body));
}

LocalGuests& Restarts::local_guests() { return parts_->ha.guests; }
ProtectionStore& Restarts::store() { return parts_->ha.store; }
Task<std::shared_ptr<void>> Restarts::permit_start() { return parts_->lease.permit_start(); }
Task<void> Restarts::lay_down() { return parts_->lease.release(); }
const std::string& Restarts::watchdog_trouble() const { return parts_->lease.watchdog_error(); }
bool Restarts::watchdog_armed() const { return parts_->lease.watchdog_armed(); }
bool Restarts::is_protected(const std::string& guest) const { return parts_->ha.store.is_protected(guest); }
std::string Restarts::trouble(const std::string& guest) const { return parts_->reconciler.problem(guest); }
std::set<NodeId> Restarts::blocking_hosts() const { return parts_->reconciler.blocking_hosts(); }
Task<void> Restarts::try_again(std::string guest) { return parts_->ha.store.retry(std::move(guest)); }

bool Restarts::is_quarantined(const std::string& guest) const {
  const auto& guests = parts_->ha.guests.last().guests;
  return guests.contains(guest) && guests.at(guest).quarantined;
}

bool Restarts::is_awaited(const std::string& guest) {
  if (parts_->ha.is_promoting(guest)) return true;
  ProtectionStore& store = parts_->ha.store;
  const RestartRecord* record = store.book().find(guest);
  const Refusals* refusals = store.book().refusals(guest);
  return store.own(guest) && record && (record->wanted || (refusals && !refusals->hosts.empty()));
}

Task<void> Restarts::protect(VmId vm) {
  FailoverContext& ha = parts_->ha;
  const migration::GuestInfo info = co_await ha.guests.hypervisor().find(vm);
  if (info.state == migration::GuestState::absent)
    throw Error(ErrorKind::precondition, "guest '" + vm.text + "' is off; only a running guest can be protected");
  if (ha.here.is_moving(vm))
    throw Error(ErrorKind::busy, "guest '" + vm.text + "' is being migrated; protect it afterwards");
  co_await ha.guests.survey();  // the hypervisor notes that the guest has run
  const ReplicationPolicy* replicated = ha.store.replication(info.uuid);
  if (replicated && replicated->settings.max_data_loss == Duration(0))
    throw Error(ErrorKind::precondition, "guest '" + vm.text + "' is replicated; protect it with 'dwcp replicate " +
                                             vm.text + " --max-data-loss TIME'");
  RestartRecord record = co_await ha.guests.describe(vm, ByteVector(), replicated != nullptr);
  const std::string id = record.guest;
  co_await ha.store.refresh();
  if (!ha.store.known().guest(id)) {
    acp::Order ours = acp::Claim{id, ha.store.self(), Epoch(0)};
    co_await ha.store.order(std::move(ours));
  } else if (const NodeId owner = ha.store.known().guest(id)->owner; owner != ha.store.self()) {
    throw Error(Errc::ownership_conflict, "the registry assigns guest '" + vm.text + "' to host '" + owner.text + "'");
  }
  const bool was_protected = is_protected(id);
  acp::Order restart = acp::Protect{id, true};
  const acp::Answer answer = co_await ha.store.order(std::move(restart));
  co_await ha.store.refresh();
  ha.state.edit().protected_guests[id];
  record.epoch = answer.epoch;
  std::exception_ptr failure;
  try {
    co_await ha.store.keep(std::move(record));
  } catch (const Error&) {
    failure = std::current_exception();
  }
  if (!failure) co_return;
  // A guest that lost its lease meanwhile must stay protected, or nothing would restart it.
  co_await ha.store.refresh();
  const migration::GuestInfo now = co_await ha.guests.hypervisor().find(vm);
  if (!was_protected && now.state != migration::GuestState::absent) co_await unprotect(id);
  std::rethrow_exception(failure);
}

Task<void> Restarts::unprotect(std::string guest) {
  ProtectionStore& store = parts_->ha.store;
  co_await store.refresh();
  if (is_protected(guest)) {
    acp::Order none = acp::Protect{guest, false};
    co_await store.order(std::move(none));
    co_await store.refresh();
  }
  co_await store.drop(guest);
}

std::vector<Restarts::Waiting> Restarts::waiting() {
  ProtectionStore& store = parts_->ha.store;
  std::vector<Waiting> all;
  for (const auto& [id, record] : store.book().guests()) {
    const acp::Guest* guest = store.known().guest(id);
    if (!guest || !guest->restart) continue;
    Waiting one{.guest = id, .name = record.vm.text, .owner = guest->owner};
    if (const Refusals* said = store.book().refusals(id)) one.refusals = said->hosts;
    if (!record.wanted || !is_homeless(store.known(), store.book(), *guest)) {
      if (one.refusals.empty()) continue;  // the owner clears them once the guest runs
      if (record.wanted) one.next = guest->owner;
    } else if (const ReplicationPolicy* policy = store.replication(id)) {
      one.why = "only its replica on host '" + policy->replica.text + "' can take over; see 'dwcp replicate " +
                one.name + "'";
    } else if (const auto found = store.plan().find(id); found != store.plan().end()) {
      one.next = found->second.host;
      one.why = found->second.why;
    }
    all.push_back(std::move(one));
  }
  return all;
}

std::optional<Restarts::Waiting> Restarts::find_waiting(const std::string& guest) {
  for (Waiting& one : waiting())
    if (one.guest == guest || one.name == guest) return std::move(one);
  return {};
}

std::string Restarts::Waiting::text() const {
  std::string all;
  const auto add = [&all](const std::string& more) { all += (all.empty() ? "" : "; ") + more; };
  for (const Refusal& refusal : refusals) add(refusal.host.text + " could not start it: " + refusal.reason);
  if (!next.text.empty()) add(next.text + " will start it");
  if (!why.empty()) add(why);
  if (next.text.empty() && !refusals.empty())
    add("fix the cause, then run 'dwcp protect " + name + "' to retry on all hosts");
  return all.empty() ? "it starts as soon as a host has capacity" : all;
}

Task<void> Restarts::give_up_taken() {
  FailoverContext& ha = parts_->ha;
  co_await ha.store.refresh();
  const LocalSurvey survey = co_await ha.guests.survey();
  for (const auto& [id, guest] : survey.guests) {
    if (guest.state == migration::GuestState::absent || ha.here.is_moving(guest.vm)) continue;
    if (!is_protected(id) || ha.store.own(id)) continue;
    const std::string owner = ha.store.known().guest(id)->owner.text;
    co_await ha.guests.power_off(id, guest.vm);
    ha.platform.record("registry.given_up", {{"vm", guest.vm.text}, {"owner", owner}});
  }
}

}  // namespace dwcp::node
