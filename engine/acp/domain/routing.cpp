// Which of the two registries an order is for, and what both know as one.
#include <algorithm>

#include "engine/acp/domain/delegation.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

template <class... Cases>
struct ByKind : Cases... {
  using Cases::operator()...;
};

// In whose name the order is; empty: in nobody's.
NodeId speaker_of(const Order& order) {
  return std::visit(ByKind{[](const Intend& o) { return o.from; }, [](const TakeOver& o) { return o.to; },
                           [](const Return& o) { return o.from; }, [](const Claim& o) { return o.host; },
                           [](const Settle& o) { return o.host; }, [](const Forget& o) { return o.host; },
                           [](const auto&) { return NodeId(); }},
                    order);
}

std::vector<NodeId> hosts_in(const Order& order) {
  return std::visit(
      [](const auto& o) -> std::vector<NodeId> {
        if constexpr (requires { o.from; }) return {o.from, o.to};
        if constexpr (requires { o.host; }) return {o.host};
        return {};
      },
      order);
}

}  // namespace

// An order that went where the guest is not is refused there for good, so it goes on under another number: orders about
// guests carry epochs, and count once by themselves.
Task<Answer> Delegation::decide(Command command) {
  if (const auto fine = check(command); fine.has_error()) throw Error(fine.error());
  const std::string guest(guest_of(command.order));
  if (guest.empty()) co_return co_await all_->decide(command);
  const TimePoint until = platform_.now() + config_.patience;
  while (platform_.now() < until) {
    const auto* const asked = std::get_if<Settle>(&command.order);
    const bool is_here = asked ? is_settled_here(*asked) : here(guest) != nullptr;
    std::optional<Answer> answer;
    if (is_here)
      answer = co_await decide_here(command);
    else
      answer = co_await decide_with_all(command);
    if (answer) co_return as_seen(guest, *answer);
    command = caller_.command(std::move(command.order));
  }
  throw Error(Errc::timed_out, "guest '" + guest + "' is being transferred between domain '" + config_.domain +
                                   "' and the cluster-wide registry; try again");
}

// Precondition: the domain decides, or did when that was heard last.
Task<std::optional<Answer>> Delegation::decide_here(Command command) {
  const std::string guest(guest_of(command.order));
  const bool settles = std::holds_alternative<Settle>(command.order);
  const auto stays = [this](const NodeId& host) { return config_.has_part(host); };
  const std::vector<NodeId> hosts = hosts_in(command.order);
  const bool moves = !std::holds_alternative<Claim>(command.order) && !std::holds_alternative<Forget>(command.order) &&
                     !std::holds_alternative<Protect>(command.order);
  if (settles || (moves && std::ranges::all_of(hosts, stays))) {
    co_await know_of_deaths(command.order);
    // It was protected just now, and its host did not live to give it to all.
    if (const Guest* const given = ours(guest);
        given && given->restart && std::holds_alternative<TakeOver>(command.order)) {
      Order protect = Protect{guest, true};
      co_await say(*own_, std::move(protect));
    }
    const Answer answer = co_await own_->decide(command);
    if (!settles && answer.ruling == Ruling::no_part) {  // it is on its way to all, or was when somebody's agent died
      const auto turn = co_await take_turn(guest);
      co_await finish_recall(guest);
      co_return std::nullopt;
    }
    const bool by_death = answer.ruling == Ruling::dead || answer.ruling == Ruling::alive;
    if (by_death) {
      co_await know_of_deaths(command.order, true);
      const auto is_dead = [this](const NodeId& host) { return own_->known().is_dead(host); };
      // What was refused once stays so under its number, also when it is known better.
      if (std::ranges::any_of(hosts, is_dead) != (answer.ruling == Ruling::dead)) co_return std::nullopt;
    }
    if (answer.owner != outside_domain()) co_return answer;
    co_await all_->refresh();  // who has it since
    if (settles && answer.verdict) co_return answer;
    co_return std::nullopt;
  }
  const auto* const protect = std::get_if<Protect>(&command.order);
  if (protect && !protect->restart) co_return co_await all_->decide(command);
  // The rest is for all to decide, if it is for this one to ask.
  co_await own_->refresh();
  const Guest* const known = here(guest);
  if (!known) co_return std::nullopt;
  const NodeId speaker = speaker_of(command.order);
  const bool is_owners = speaker.text.empty() || speaker == known->owner;
  if (!is_owners) co_return Answer{std::holds_alternative<Forget>(command.order) ? Ruling::done : Ruling::owned};
  const auto* const claim = std::get_if<Claim>(&command.order);
  if (claim && claim->epoch <= known->highest) co_return Answer{};
  co_await recall(guest);
  co_return std::nullopt;
}

Task<std::optional<Answer>> Delegation::decide_with_all(Command command) {
  const std::string guest(guest_of(command.order));
  const Answer answer = co_await all_->decide(command);
  const NodeId speaker = speaker_of(command.order);
  // It was refused while the domain had the guest, and that is over.
  if (answer.ruling == Ruling::owned && answer.owner == speaker) co_return std::nullopt;
  if (answer.owner != domain_ || speaker.text.empty()) co_return answer;
  co_await own_->refresh();
  const auto* const asked = std::get_if<Settle>(&command.order);
  if (asked && !is_settled_here(*asked)) co_return answer;
  if (!here(guest)) {
    const auto turn = co_await take_turn(guest);
    co_await adopt(guest);
  }
  if (here(guest)) co_return std::nullopt;
  co_return answer;
}

// Each intent was made in one of the two. Those of the domain's registry are the ones that it handed over, and all
// since the guest came: under the last odd epoch, as the record did not move since.
bool Delegation::is_settled_here(const Settle& order) const {
  const Guest* const known = own_->known().guest(order.guest);
  if (!known) return false;
  if (known->intent && known->intent->epoch == order.epoch) return true;
  Epoch came = known->verdicts.horizon();
  for (const Verdicts::Run& run : known->verdicts.runs()) {
    if (run.first <= order.epoch && order.epoch <= run.last) return true;
    const Epoch odd((run.last.value - 1) | 1);
    if (odd >= run.first) came = odd;
  }
  return known->owner != outside_domain() && order.epoch > came;
}

// Who is dead all hosts say. The domain hears of it when it matters there: when that is known here, or `doubted`, as an
// order was refused for it.
Task<void> Delegation::know_of_deaths(Order order, bool doubted) {
  const auto differs = [this](const NodeId& host) {
    return all_->known().is_dead(host) != own_->known().is_dead(host);
  };
  const std::vector<NodeId> hosts = hosts_in(order);
  if (!doubted && std::ranges::none_of(hosts, differs)) co_return;
  try {
    co_await all_->refresh();
    co_await own_->refresh();
  } catch (const Error& error) {
    if (doubted || (error.code() != Errc::timed_out && error.code() != Errc::unreachable)) throw;
    co_return;  // nobody is buried by old news
  }

  for (const NodeId& host : hosts) {
    if (!differs(host)) continue;
    Order told = Revive{host};
    if (all_->known().is_dead(host)) told = Bury{host};
    co_await say(*own_, std::move(told));
    co_await own_->refresh();
  }
}

// ---- what both know

Answer Delegation::as_seen(std::string_view guest, Answer answer) const {
  const Registry& now = known();
  answer.highest = std::max(answer.highest, now.highest(guest));
  if (!answer.owner.text.empty() && !is_domain(answer.owner)) return answer;
  const Guest* const seen = now.guest(guest);
  answer.owner = seen ? seen->owner : NodeId();
  answer.epoch = seen ? seen->epoch : Epoch();
  return answer;
}

Guest Delegation::seen(const std::string& id) const {
  const Guest* const with_all = all_->known().guest(id);
  const Guest* const with_us = here(id);
  Guest guest{id};
  if (with_us && !(is_leaving(*with_us) && with_all && with_all->owner != domain_)) {
    guest = *with_us;
    if (is_leaving(guest)) guest.intent.reset();
    guest.restart = with_all && with_all->restart;
  } else if (with_all) {
    guest = *with_all;
    if (guest.owner == domain_) guest.owner = guest.came_from;
  }
  guest.highest = epoch_above(std::max(guest.highest, all_->known().highest(id)));
  return guest;
}

const Registry& Delegation::known() const {
  view();
  return view_;
}

// Only what has changed is looked at again.
void Delegation::view() const {
  const Registry &all = all_->known(), &own = own_->known();
  const std::pair now(all.revision(), own.revision());
  if (viewed_ == now) return;
  const bool is_older = viewed_ && (now.first < viewed_->first || now.second < viewed_->second);
  std::set<std::string> ids;
  for (const auto& [registry, since] : {std::pair(&all, viewed_ ? viewed_->first : Revision()),
                                        std::pair(&own, viewed_ ? viewed_->second : Revision())}) {
    if (const auto changed = is_older ? std::nullopt : registry->changed_since(since)) {
      ids.insert(changed->begin(), changed->end());
      continue;
    }
    for (const Guest& guest : registry->guests()) ids.insert(guest.id);
    for (const Guest& guest : view_.guests()) ids.insert(guest.id);
  }
  const Revision at = view_.revision() + Revision(1);
  view_.show_rest_of(all, at);
  for (const std::string& id : ids) view_.show(seen(id), at);
  viewed_ = now;
}

}  // namespace dwcp::acp
