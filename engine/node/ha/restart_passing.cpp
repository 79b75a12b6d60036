// A guest that its new host cannot start goes on to another. Its owner says in the registry that it does not start the
// guest under the epoch that it has it; only a later epoch lets anybody start it, and one host alone gets that.
#include <algorithm>

#include "engine/node/ha/restarts.hpp"

namespace dwcp::node {
namespace {

constexpr unsigned tries_to_say = 16;  // others write, too

// Otherwise it may run, or begin to.
bool is_off(const ErrorCode& code) {
  return code == Errc::refused || code == Errc::hypervisor_failed || code == Errc::already_exists ||
         code == Errc::not_found || code == Errc::bad_value;
}

}  // namespace

bool Restarts::may_take(const acp::Guest& guest) {
  if (!guest.restart || !is_homeless(known(), book_, guest)) return false;
  const Refusals* said = book_.refusals(guest.id);
  return !said || !said->has(self_);
}

// By an intent and its verdict, as a move: of several that want the guest the registry gives it to one.
Task<bool> Restarts::take_given_back(RestartRecord record) {
  const acp::Guest* seen = known().guest(record.guest);
  const NodeId from = seen->owner;
  const Epoch epoch = seen->highest + Epoch(1);
  bool taken = true;
  try {
    if (from != self_) {
      acp::Order wanted = acp::Intend{record.guest, from, self_, epoch};
      co_await arbiter_.order(std::move(wanted));
      acp::Order settled = acp::Settle{record.guest, epoch, self_, acp::Side::destination, acp::Verdict::handed_over};
      const acp::Answer answer = co_await arbiter_.order(std::move(settled));
      taken = answer.verdict == acp::Verdict::handed_over && answer.owner == self_;
    }
    if (taken) {  // nobody takes it back
      acp::Order ours = acp::Claim{record.guest, self_, epoch + Epoch(1)};
      const acp::Answer answer = co_await arbiter_.order(std::move(ours));
      taken = answer.owner == self_ && answer.epoch > epoch;
    }
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    taken = false;  // another host was faster
  }
  if (taken) platform_.record("registry.taken_on", {{"vm", record.vm.text}, {"from", from.text}});
  co_return taken;
}

// Throws `why`, unless the guest runs here all the same.
Task<void> Restarts::not_started(RestartRecord record, Failure why) {
  if (why.code == Errc::ownership_conflict) {  // elsewhere it would be no better: this host tries until it is over
    Change say = [self = self_, why](Refusals& refusals, const acp::Guest& guest) {
      if (guest.owner == self) refusals.add({self, why.detail});
    };
    co_await change_refusals(record.guest, std::move(say));
    throw Error(why);
  }
  const bool seen = why.code == Errc::refused;
  if (is_off(why.code) && (seen || ++tries_[record.guest] >= tries_most)) {
    const migration::GuestInfo info = co_await hypervisor_.find(record.vm);
    const bool is_it = info.uuid.empty() || info.uuid == record.guest;
    if (is_it && info.state != migration::GuestState::absent) co_return;
    tries_.erase(record.guest);
    Change give_back = [self = self_, why, seen](Refusals& refusals, const acp::Guest& guest) {
      if (guest.owner != self) return;
      refusals.given_back = guest.epoch;
      refusals.add({self, why.detail, seen});
    };
    const bool said = co_await change_refusals(record.guest, std::move(give_back));
    if (said) platform_.record("registry.given_back", {{"vm", record.vm.text}, {"reason", why.detail}});
  }
  throw Error(why);
}

// This host may have it again: when the rule is gone.
Task<bool> Restarts::leave_to_others(RestartRecord record, std::string rule) {
  Change give_back = [self = self_](Refusals& refusals, const acp::Guest& guest) {
    if (guest.owner == self) refusals.given_back = guest.epoch;
  };
  const bool said = co_await change_refusals(record.guest, std::move(give_back));
  if (said) platform_.record("registry.given_back", {{"vm", record.vm.text}, {"rule", rule}});
  co_return false;
}

// False: this guest has no record any more, or there was nothing to change.
Task<bool> Restarts::change_refusals(std::string id, Change change) {
  for (unsigned tries = 1;; ++tries) {
    co_await decisions_->refresh();
    book_.read(known());
    const acp::Guest* guest = known().guest(id);
    if (!guest || !book_.find(id)) co_return false;
    const Refusals* before = book_.refusals(id);
    Refusals now = before ? *before : Refusals{.guest = id};
    change(now, *guest);
    if (now == (before ? *before : Refusals{.guest = id})) co_return false;
    acp::Order order = book_.keep(now).value();
    try {
      co_await arbiter_.order(std::move(order));
      co_return true;
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || tries >= tries_to_say) throw;
    }
  }
}

// A disk may be there by now, or room.
Task<void> Restarts::look_again() {
  if (platform_.now() - looked_again_ < look_again_every) co_return;
  looked_again_ = platform_.now();
  std::vector<RestartRecord> refused;
  for (const auto& [id, record] : book_.guests()) {
    const Refusals* said = book_.refusals(id);
    if (said && std::ranges::any_of(said->hosts, [this](const Refusal& one) { return one.host == self_ && one.seen; }))
      refused.push_back(record);
  }
  for (const RestartRecord& record : refused) {
    std::string definition = unpack_definition(record.packed).value();
    const auto objection = co_await restarting_of(hypervisor_).objection(record.vm, std::move(definition));
    if (!objection || !objection->empty()) continue;
    Change take_back = [self = self_](Refusals& refusals, const acp::Guest&) { refusals.remove(self); };
    co_await change_refusals(record.guest, std::move(take_back));
  }
}

// Of a guest of this host that is seen here: nobody else may have it, and what was said of hosts is old.
Task<void> Restarts::runs_after_all(std::string id) {
  const acp::Guest* guest = own(id);
  const Refusals* said = book_.refusals(id);
  if (!guest || !said || (said->hosts.empty() && !said->given_back)) co_return;
  if (book_.is_given_back(*guest)) {  // somebody started it by hand
    acp::Order ours = acp::Claim{id, self_, guest->highest + Epoch(1)};
    co_await arbiter_.order(std::move(ours));
  }
  Change forget = [](Refusals& refusals, const acp::Guest&) { refusals = {.guest = refusals.guest}; };
  co_await change_refusals(std::move(id), std::move(forget));
}

std::vector<Restarts::Waiting> Restarts::waiting() {
  const StartPlan& planned = plan();
  std::vector<Waiting> all;
  for (const auto& [id, record] : book_.guests()) {
    const acp::Guest* guest = known().guest(id);
    if (!guest || !guest->restart || !record.wanted) continue;
    Waiting one{.guest = id, .name = record.vm.text, .owner = guest->owner};
    if (const Refusals* said = book_.refusals(id)) one.refusals = said->hosts;
    if (!is_homeless(known(), book_, *guest)) {
      // Whoever took it on has not said yet that it runs.
      if (one.refusals.empty() || record.epoch >= guest->epoch) continue;
      one.next = guest->owner;
    } else if (const auto found = planned.find(id); found != planned.end()) {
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
  if (!next.text.empty()) add(next.text + " is to start it");
  if (!why.empty()) add(why);
  if (next.text.empty() && !refusals.empty())
    add("when that is mended, 'dwcp protect " + name + "' has all hosts try again");
  return all.empty() ? "it starts as soon as a host has room for it" : all;
}

Task<void> Restarts::try_again(std::string guest) {
  const auto self = shared_from_this();
  Change forget = [](Refusals& refusals, const acp::Guest&) { refusals.hosts.clear(); };
  co_await change_refusals(std::move(guest), std::move(forget));
  changed_.notify_all();
}

}  // namespace dwcp::node
