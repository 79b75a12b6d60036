#include "engine/node/ha/takeover.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration urgent_for = std::chrono::seconds(30);
// The destination of a migration that was open when the source died may hold the complete guest.
constexpr Duration verdict_wait = std::chrono::seconds(10);

}  // namespace

std::optional<Duration> turn_to_take(Bytes guest, Bytes promised, const migration::HostResources& room) {
  if (!room.memory || !room.memory_free || room.memory->value == 0) return Restarts::spread;
  const Bytes needed = guest + promised;
  if (needed > *room.memory_free) return {};
  const Bytes used = *room.memory - std::min(*room.memory, *room.memory_free) + needed;
  return from_seconds(to_seconds(Restarts::spread) * static_cast<double>(used.value) /
                      static_cast<double>(room.memory->value));
}

Task<void> Takeover::run() {
  for (;;) {
    const bool urgent = std::ranges::any_of(
        orphaned_since_, [this](const auto& orphan) { return ha_.platform.now() - orphan.second < urgent_for; });
    co_await platform::sleep_for(ha_.platform, urgent ? Restarts::hurry_every : Restarts::look_every);
    if (ha_.store.book().guests().empty() || !ha_.can_act()) continue;
    try {
      co_await take_due();
    } catch (const Error& error) {
      ha_.platform.record("registry.not_taken_over", {{"failure", error.what()}});
    }
  }
}

bool Takeover::may_take(const acp::Guest& guest) {
  ProtectionStore& store = ha_.store;
  if (!guest.restart || store.known().is_dead(store.self()) || !is_homeless(store.known(), store.book(), guest))
    return false;
  if (guest.owner != store.self() && store.replication(guest.id)) return false;
  const Refusals* refusals = store.book().refusals(guest.id);
  return !refusals || !refusals->has(store.self());
}

// The largest first. Each host orders equal ones differently, to avoid conflicts.
std::vector<RestartRecord> Takeover::orphans() {
  ProtectionStore& store = ha_.store;
  const TimePoint now = ha_.platform.now();
  std::map<std::string, TimePoint> since;
  std::vector<RestartRecord> all;
  for (const auto& [id, record] : store.book().guests()) {
    const acp::Guest* guest = store.known().guest(id);
    if (!guest || !record.wanted || !may_take(*guest)) continue;
    since[id] = orphaned_since_.try_emplace(id, now).first->second;
    const bool in_migration =
        guest->intent && !store.known().is_dead(guest->intent->to) && !store.book().is_given_back(*guest);
    if (!in_migration || now - since[id] >= verdict_wait) all.push_back(record);
  }
  orphaned_since_ = std::move(since);
  std::ranges::sort(all, {}, [&](const RestartRecord& guest) {
    return std::pair(~guest.memory.value, hash64(as_bytes(store.self().text + "/" + guest.guest)));
  });
  return all;
}

Task<void> Takeover::take_due() {
  ProtectionStore& store = ha_.store;
  const std::vector<RestartRecord> guests = orphans();
  if (guests.empty() || !ha_.here.takes_guests()) co_return;
  const migration::HostResources room = co_await ha_.guests.hypervisor().resources();
  Bytes promised{0};
  for (const auto& [id, record] : store.book().guests())
    if (const acp::Guest* guest = store.own(id);
        guest && record.epoch < guest->epoch && !store.book().is_given_back(*guest))
      promised += record.memory;
  const StartPlan plan = store.plan();
  for (const RestartRecord& guest : guests) {
    const auto turn = turn_to_take(guest.memory, promised, room);
    if (!turn) continue;
    const NodeId chosen = plan.contains(guest.guest) ? plan.at(guest.guest).host : NodeId();
    if (chosen != store.self()) {
      const bool defers = !chosen.text.empty() && store.hosts().find(store.self());
      const Duration wait = *turn + (defers ? Restarts::spread : Duration(0));
      if (ha_.platform.now() - orphaned_since_.at(guest.guest) < wait || !store.violated_rule(guest.guest).empty())
        continue;
    }
    const bool taken = co_await take(guest);
    if (taken) promised += guest.memory;
  }
}

Task<bool> Takeover::take(RestartRecord record) {
  ProtectionStore& store = ha_.store;
  const migration::GuestInfo same_name = co_await ha_.guests.hypervisor().find(record.vm);
  if (!same_name.uuid.empty() && same_name.uuid != record.guest) co_return false;
  const acp::Guest* entry = store.known().guest(record.guest);
  if (!entry || !may_take(*entry)) co_return false;
  const acp::Guest seen = *entry;
  const bool owner_dead = store.known().is_dead(seen.owner);
  acp::Order take_over = acp::TakeOver{seen.id, seen.owner, store.self(), seen.highest + Epoch(1)};
  try {
    if (owner_dead)
      co_await store.order(std::move(take_over));
    else
      co_await store.transfer(seen, store.self());
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
    co_return false;  // another host was faster
  }
  ha_.platform.record(owner_dead ? "registry.taken_over" : "registry.taken_on",
                      {{"vm", record.vm.text}, {"from", seen.owner.text}});
  co_return true;
}

}  // namespace dwcp::node
