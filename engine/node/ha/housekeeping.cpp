#include "engine/node/ha/housekeeping.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/state/guest_rules.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

bool is_worth_publishing(const HostRecord& now, const HostRecord& before) {
  constexpr std::uint64_t memory_steps = 16;
  HostRecord same_room = now;
  same_room.room = before.room;
  const Bytes change = std::max(now.room, before.room) - std::min(now.room, before.room);
  return same_room != before || (change > Bytes(0) && change * memory_steps >= now.memory);
}

// A Byzantine host of a simulation claims either unlimited capacity or none, and keeps to that.
HostRecord falsified(platform::Liar& liar, const HostRecord* before, HostRecord truth) {
  constexpr Bytes none{0}, boundless = GiB(1024);
  if (before && before->room != truth.room && (before->room == none || before->room == boundless)) {
    truth.room = before->room;
  } else {
    const ByteVector word = FieldWriter().put(std::uint8_t{1}).put(truth.room.value).take();
    const std::vector<ByteVector> lies = liar.instead_of("node.load", word);
    if (lies.size() == 1 && lies.front() == word) return truth;
    truth.room = !lies.empty() && hash64(lies.front()) % 2 == 0 ? none : boundless;
  }
  truth.memory = std::max(truth.memory, truth.room);
  return truth;
}

// Between 30 and 90 s, so that usually one host removes a record.
Duration retention(const NodeId& self, const std::string& guest) {
  return std::chrono::milliseconds(30'000 + hash64(as_bytes(self.text + "/" + guest)) % 60'000);
}

}  // namespace

Task<void> Housekeeping::run() {
  for (TimePoint due;;) {
    co_await platform::sleep_for(ha_.platform, Restarts::look_every);
    if (ha_.platform.now() < due || !ha_.can_act()) continue;
    if (ha_.store.book().guests().empty() && ha_.store.policies().all().empty()) continue;
    due = ha_.platform.now() + Restarts::tell_every;
    try {
      co_await publish_host();
      co_await review_refusals();
      co_await drop_unused_records();
    } catch (const Error& error) {
      ha_.platform.record("registry.not_tidied", {{"failure", error.what()}});
    }
  }
}

Task<HostRecord> Housekeeping::describe_host() {
  const migration::HostResources room = co_await ha_.guests.hypervisor().resources();
  HostRecord mine{.host = ha_.store.self(), .place = ha_.here.place, .takes_guests = ha_.here.takes_guests()};
  mine.processors = room.processors;
  mine.memory = room.memory.value_or(Bytes(0));
  mine.room = room.memory_free.value_or(Bytes(0));
  std::vector<std::pair<std::uint32_t, itp::RuleWords>> rules;
  for (const GuestRule& rule : rules_in(ha_.store.known()))
    rules.emplace_back(checksum_of_rule(rule.text), itp::parse_rule(rule.text));
  const std::vector<VmId> here = co_await ha_.guests.hypervisor().list();
  for (const VmId& vm : here) {
    const migration::GuestInfo info = co_await ha_.guests.hypervisor().find(vm);
    const std::string id = info.uuid.empty() ? vm.text : info.uuid;
    if (info.state == migration::GuestState::absent) continue;
    if (ha_.store.own(id)) {
      mine.room += info.memory;
      continue;
    }
    mine.vcpus += info.vcpus;
    for (const auto& [mark, words] : rules)
      if (words.means(vm.text, id)) ++mine.in_rules[mark];
  }
  mine.room = std::min(mine.room, mine.memory);
  co_return mine;
}

Task<void> Housekeeping::publish_host() {
  ProtectionStore& store = ha_.store;
  HostRecord record = co_await describe_host();
  if (platform::Liar* const liar = ha_.platform.liar())
    record = falsified(*liar, store.hosts().find(store.self()), std::move(record));
  ProtectionStore::Change change = [&]() -> std::optional<acp::Set> {
    const HostRecord* before = store.hosts().find(store.self());
    if (before) record.watchdog = before->watchdog;  // the lease maintains it
    if (before && !is_worth_publishing(record, *before)) return {};
    return store.hosts().keep(record).value();
  };
  co_await store.update(std::move(change));
}

// A missing disk, bridge or capacity may have appeared.
Task<void> Housekeeping::review_refusals() {
  ProtectionStore& store = ha_.store;
  const auto is_ours = [&](const Refusal& refusal) { return refusal.host == store.self() && refusal.seen; };
  std::vector<RestartRecord> refused;
  for (const auto& [id, record] : store.book().guests()) {
    const Refusals* refusals = store.book().refusals(id);
    const acp::Guest* guest = store.known().guest(id);
    if (guest && refusals && is_homeless(store.known(), store.book(), *guest) &&
        std::ranges::any_of(refusals->hosts, is_ours))
      refused.push_back(record);
  }
  for (const RestartRecord& record : refused) {
    std::string definition = unpack_definition(record.packed).value();
    const auto objection = co_await restarting_of(ha_.guests.hypervisor()).objection(record.vm, std::move(definition));
    if (objection && objection->empty()) co_await store.withdraw_refusal(record.guest);
  }
}

Task<void> Housekeeping::drop_unused_records() {
  std::map<std::string, TimePoint> unused;
  for (const auto& [id, record] : ha_.store.book().guests())
    if (!ha_.store.is_protected(id)) unused[id] = unused_since_.try_emplace(id, ha_.platform.now()).first->second;
  unused_since_ = unused;
  for (const auto& [id, since] : unused)
    if (ha_.platform.now() - since >= retention(ha_.store.self(), id)) co_await ha_.store.drop(id);
}

}  // namespace dwcp::node
