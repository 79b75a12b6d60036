// What this host says of itself in the registry, for the plan by which guests of lost hosts are shared out.
#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/ha/restarts.hpp"
#include "engine/node/plans/guest_rules.hpp"

namespace dwcp::node {
namespace {

constexpr unsigned tries_to_tell = 64;       // all begin at once
constexpr std::uint64_t worth_telling = 16;  // a part of its memory by which a host's room has changed

bool is_news(const HostRecord& now, const HostRecord& before) {
  HostRecord same_room = now;
  same_room.room = before.room;
  const Bytes change = std::max(now.room, before.room) - std::min(now.room, before.room);
  return same_room != before || change * worth_telling >= now.memory;
}

}  // namespace

const StartPlan& Restarts::plan() {
  book_.read(known());
  hosts_.read(known());
  if (planned_ != known().revision()) {
    plan_ = plan_starts(known(), book_, hosts_);
    planned_ = known().revision();
  }
  return plan_;
}

std::string Restarts::rule_against_me(const std::string& guest) {
  book_.read(known());
  hosts_.read(known());
  return rule_against(known(), book_, hosts_, guest, self_);
}

Task<HostRecord> Restarts::describe_self() {
  const migration::HostResources room = co_await hypervisor_.resources();
  HostRecord mine{.host = self_, .place = here_.place, .takes_guests = here_.takes_guests()};
  mine.processors = room.processors;
  mine.memory = room.memory.value_or(Bytes(0));
  mine.room = room.memory_free.value_or(Bytes(0));
  std::vector<std::pair<std::uint32_t, itp::RuleWords>> rules;
  for (const GuestRule& rule : rules_in(known()))
    rules.emplace_back(checksum_of_rule(rule.text), itp::parse_rule(rule.text));
  const std::vector<VmId> here = co_await hypervisor_.list();
  for (const VmId& vm : here) {
    const migration::GuestInfo info = co_await hypervisor_.find(vm);
    const std::string id = info.uuid.empty() ? vm.text : info.uuid;
    if (info.state == migration::GuestState::absent) continue;
    if (own(id)) {
      mine.room += info.memory;
      continue;
    }
    mine.vcpus += info.vcpus;
    for (const auto& [mark, words] : rules)
      if (words.means(vm.text, id)) ++mine.in_rules[mark];
  }
  mine.room = std::min(mine.room, mine.memory);
  mine.watchdog = counting_.value_or(Duration(0));
  co_return mine;
}

// What a host says that lies, in simulations: all the room that there can be, or none. It sticks to that.
HostRecord Restarts::invented(platform::Liar& liar, const HostRecord* before, HostRecord truth) {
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

Task<void> Restarts::tell_of_self() {
  if (told_ && platform_.now() - *told_ < tell_every) co_return;
  told_ = platform_.now();
  HostRecord own = co_await describe_self();
  hosts_.read(known());
  if (platform::Liar* const liar = platform_.liar()) own = invented(*liar, hosts_.find(self_), std::move(own));
  for (unsigned tries = 1;; ++tries) {
    hosts_.read(known());
    const HostRecord* before = hosts_.find(self_);
    if (before && !is_news(own, *before)) co_return;
    acp::Order order = hosts_.keep(own).value();
    try {
      co_await arbiter_.order(std::move(order));
      co_return;
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || tries >= tries_to_tell) throw;
    }
    co_await decisions_->refresh();  // another host took that place: the next one is free
  }
}

}  // namespace dwcp::node
