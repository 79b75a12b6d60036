#include "engine/node/ha/protection_store.hpp"

namespace dwcp::node {
namespace {

constexpr std::uint8_t lease_layout = 1;
constexpr unsigned update_attempts = 64;  // all hosts may write at once

std::string lease_key(const NodeId& host) { return "leases/" + host.text; }

}  // namespace

std::optional<Duration> published_lease(const acp::Registry& known, const NodeId& host) {
  const acp::Setting* setting = known.setting(lease_key(host));
  if (!setting) return {};
  FieldReader reader(setting->value);
  if (reader.get<std::uint8_t>() != lease_layout) return {};
  return std::chrono::seconds(reader.get<std::uint32_t>());
}

ProtectionStore::ProtectionStore(platform::Platform& platform, std::shared_ptr<acp::Decisions> decisions,
                                 RegistryArbiter& arbiter, NodeId self)
    : decisions_(std::move(decisions)),
      arbiter_(arbiter),
      self_(std::move(self)),
      allocating_(std::make_shared<platform::Mutex>(platform, platform.control())) {}

Task<void> ProtectionStore::refresh() {
  co_await decisions_->refresh();
  refreshed_ = true;
}

const RestartBook& ProtectionStore::book() {
  book_.read(known());
  return book_;
}

const HostBook& ProtectionStore::hosts() {
  hosts_.read(known());
  return hosts_;
}

const PolicyTable& ProtectionStore::policies() {
  policies_.read(known());
  return policies_;
}

const StartPlan& ProtectionStore::plan() {
  if (planned_at_ != known().revision()) plan_ = plan_starts(known(), book(), hosts());
  planned_at_ = known().revision();
  return plan_;
}

bool ProtectionStore::is_protected(std::string_view guest) const {
  const acp::Guest* found = known().guest(guest);
  return found && found->restart;
}

const acp::Guest* ProtectionStore::own(std::string_view guest) const {
  const acp::Guest* found = known().guest(guest);
  return found && found->restart && found->owner == self_ ? found : nullptr;
}

Task<void> ProtectionStore::update(Change change) {
  bool written = false;
  for (unsigned attempt = 1; !written; ++attempt) {
    std::optional<acp::Set> set = change();
    if (!set) co_return;
    acp::Order write = std::move(*set);
    try {
      co_await order(std::move(write));
      written = true;
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || attempt >= update_attempts) throw;
    }
    co_await refresh();
  }
}

Task<void> ProtectionStore::keep(RestartRecord record) {
  const auto mutex = allocating_;  // a kill destroys frames in any order
  const auto turn = co_await mutex->lock();
  Change change = [&]() -> std::optional<acp::Set> {
    const acp::Guest* guest = own(record.guest);
    const RestartRecord* stored = book().find(record.guest);
    if (!guest || guest->epoch != record.epoch || (stored && *stored == record)) return {};
    return book().keep(record).value();
  };
  co_await update(std::move(change));
}

Task<void> ProtectionStore::drop(std::string guest) {
  return update([this, guest = std::move(guest)] { return is_protected(guest) ? std::nullopt : book().drop(guest); });
}

Task<void> ProtectionStore::publish_lease(Duration lease) {
  return update([this, seconds = std::chrono::ceil<std::chrono::seconds>(lease)]() -> std::optional<acp::Set> {
    if (published_lease(known(), self_) == seconds) return {};
    const acp::Setting* before = known().setting(lease_key(self_));
    return acp::Set{lease_key(self_),
                    FieldWriter().put(lease_layout).put(static_cast<std::uint32_t>(seconds.count())).take(),
                    before ? before->version : Version(0)};
  });
}

Task<void> ProtectionStore::edit_refusals(std::string guest, std::function<void(Refusals&, const acp::Guest&)> edit) {
  return update([this, id = std::move(guest), edit = std::move(edit)]() -> std::optional<acp::Set> {
    const acp::Guest* entry = known().guest(id);
    if (!entry || !book().find(id)) return {};
    const Refusals before = book().refusals(id) ? *book().refusals(id) : Refusals{.guest = id};
    Refusals after = before;
    edit(after, *entry);
    if (write(after).value() == write(before).value()) return {};  // reasons are truncated
    return book().keep(after).value();
  });
}

Task<void> ProtectionStore::report(std::string guest, std::string reason, bool is_observable) {
  const Refusal refusal{self_, std::move(reason), is_observable};
  return edit_refusals(std::move(guest), [refusal](Refusals& refusals, const acp::Guest& entry) {
    if (entry.owner == refusal.host) refusals.add(refusal);
  });
}

Task<void> ProtectionStore::give_back(std::string guest) {
  return edit_refusals(std::move(guest), [this](Refusals& refusals, const acp::Guest& entry) {
    if (entry.owner == self_) refusals.given_back = entry.epoch;
  });
}

Task<void> ProtectionStore::withdraw_refusal(std::string guest) {
  return edit_refusals(std::move(guest), [this](Refusals& refusals, const acp::Guest&) { refusals.remove(self_); });
}

Task<void> ProtectionStore::clear_refusals(std::string guest) {
  return edit_refusals(std::move(guest),
                       [](Refusals& refusals, const acp::Guest& entry) { refusals = {.guest = entry.id}; });
}

Task<void> ProtectionStore::retry(std::string guest) {
  co_await refresh();
  std::function<void(Refusals&, const acp::Guest&)> reset = [this](Refusals& refusals, const acp::Guest& entry) {
    refusals.hosts.clear();
    if (!book().find(entry.id)->wanted) refusals.given_back = entry.epoch;
  };
  co_await edit_refusals(guest, std::move(reset));
  Change want = [&]() -> std::optional<acp::Set> {
    const RestartRecord* stored = book().find(guest);
    if (!stored || stored->wanted) return {};
    RestartRecord record = *stored;
    record.wanted = true;
    return book().keep(record).value();
  };
  co_await update(std::move(want));
}

// By an intent and its verdict, as in a migration: of several hosts that want the guest, one gets it.
Task<void> ProtectionStore::transfer(acp::Guest seen, NodeId to) {
  if (seen.owner != to && !known().is_dead(seen.owner)) {
    seen.highest += Epoch(1);
    acp::Order intend = acp::Intend{seen.id, seen.owner, to, seen.highest};
    co_await order(std::move(intend));
    const acp::Side side = to == self_ ? acp::Side::destination : acp::Side::source;
    acp::Order settle = acp::Settle{seen.id, seen.highest, self_, side, acp::Verdict::handed_over};
    co_await order(std::move(settle));
  }
  if (to == self_) co_await advance_epoch(std::move(seen));
}

Task<Epoch> ProtectionStore::advance_epoch(acp::Guest seen) {
  acp::Order claim = acp::Claim{seen.id, self_, seen.highest + Epoch(1)};
  const acp::Answer answer = co_await order(std::move(claim));
  if (answer.owner != self_ || answer.epoch <= seen.highest)
    throw Error(ErrorKind::changed, "the registry entry of guest '" + seen.id + "' has changed");
  co_await refresh();
  co_return answer.epoch;
}

}  // namespace dwcp::node
