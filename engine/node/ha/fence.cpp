#include "engine/node/ha/fence.hpp"

#include <algorithm>

#include "engine/acp/core/groups.hpp"
#include "engine/base/checksum.hpp"
#include "engine/node/ha/doubt.hpp"
#include "engine/node/ha/protection_store.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::node {
namespace {

constexpr Duration fast_look_every = std::chrono::milliseconds(500);

std::string fence_key(const NodeId& host) { return std::string(Fence::keys) + host.text; }

}  // namespace

Duration silence_needed(Duration after, Duration lease) {
  return std::max(after, FenceTiming::of(false).certainly(lease));
}

Fence::Fence(platform::Platform& platform, FenceConfig config, Duration lease,
             std::shared_ptr<acp::Decisions> decisions, RegistryArbiter& arbiter, NodeId self, IsSilent is_silent)
    : platform_(platform),
      config_(std::move(config)),
      lease_(lease),
      decisions_(std::move(decisions)),
      arbiter_(arbiter),
      self_(std::move(self)),
      is_silent_(std::move(is_silent)) {}

Task<void> Fence::run() {
  const auto self = shared_from_this();
  for (;;) {
    co_await platform::sleep_for(platform_, config_.fast ? fast_look_every : look_every);
    const std::vector<NodeId> lost = suspects();
    if (std::ranges::find(lost, troubled_) == lost.end()) trouble_.clear();
    if (lost.empty()) continue;
    co_await for_each(lost, &Fence::try_doubt);
    co_await for_each(lost, &Fence::try_fence);
  }
}

// The fast profile handles the hosts of a lost site in parallel.
Task<void> Fence::for_each(const std::vector<NodeId>& hosts, Task<void> (Fence::*step)(NodeId)) {
  return platform::in_scope(platform_, [this, &hosts, step](platform::Scope& scope) -> Task<void> {
    for (const NodeId& host : hosts) {
      Task<void> task = (this->*step)(host);
      if (config_.fast)
        scope.spawn(std::move(task));
      else
        co_await std::move(task);
    }
  });
}

Task<void> Fence::try_doubt(NodeId host) {
  try {
    co_await doubt(host);
  } catch (const Error& error) {
    if (error.code() == Errc::ownership_conflict) co_return;  // another host was faster
    platform_.record("registry.not_doubted", {{"host", host.text}, {"reason", error.detail()}});
  }
}

Task<void> Fence::try_fence(NodeId host) {
  if (!is_due(host)) co_return;
  try {
    co_await switch_off(host);
  } catch (const Error& error) {
    trouble_ = "host '" + host.text + "' could not be fenced: " + error.detail();
    troubled_ = host;
    again_[host] = platform_.now() + (is_fast(host) ? look_every : again_after);
    platform_.record("registry.not_fenced", {{"host", host.text}, {"reason", error.detail()}});
  }
}

Duration Fence::silence_of(const NodeId& host) const {
  return std::max(config_.after, timing_of(host).certainly(lease_of(host)));
}

// The power switches of a lost site would have to time out first.
bool Fence::relies_on_watchdog(const NodeId& host) {
  return (!config_.switch_off || is_fast(host)) && watchdog_of(host) > Duration(0);
}

Duration Fence::lease_of(const NodeId& host) const { return published_lease(known(), host).value_or(lease_); }

// Silent hosts that hold up a protected guest. Each host has its own order, so that several are fenced in parallel.
std::vector<NodeId> Fence::suspects() {
  book_.read(known());
  const bool may_judge = arbiter_.can_decide() && (!cluster_.has_valid_certificate || cluster_.has_valid_certificate());
  std::map<NodeId, TimePoint> before = std::exchange(silent_, {});
  if (!may_judge || book_.guests().empty()) return {};
  std::set<NodeId> needed = cluster_.blocking ? cluster_.blocking() : std::set<NodeId>();
  for (const auto& [id, record] : book_.guests())
    if (const acp::Guest* guest = known().guest(id); guest && guest->restart && record.wanted)
      needed.insert(guest->owner);
  std::set<NodeId> watched = needed;
  if (cluster_.members)
    for (const NodeId& host : cluster_.members()) watched.insert(host);
  std::vector<NodeId> suspects;
  for (const NodeId& host : watched) {
    if (host == self_ || acp::is_domain(host) || known().is_dead(host) || !is_silent_(host)) continue;
    silent_[host] = before.try_emplace(host, platform_.now()).first->second;
    if (needed.contains(host)) suspects.push_back(host);
  }
  std::erase_if(doubts_, [this](const auto& doubt) { return !silent_.contains(doubt.first); });
  std::ranges::sort(suspects, {},
                    [this](const NodeId& host) { return hash64(as_bytes(self_.text + "/" + host.text)); });
  return suspects;
}

bool Fence::is_due(const NodeId& host) {
  const TimePoint now = platform_.now();
  if (known().is_dead(host) || !is_silent_(host) || now < again_[host]) return false;
  if (now - silent_.at(host) < silence_of(host)) return false;
  return relies_on_watchdog(host) ? watchdog_has_expired(host) : has_stood(host, timing_of(host).refutation);
}

Task<void> Fence::switch_off(NodeId host) {
  const auto turn = co_await take_turn(host);
  if (!turn) co_return;
  if (!is_due(host)) co_return co_await end_turn(host, *turn);
  platform_.record("registry.fencing", {{"host", host.text}, {"program", config_.program}});
  std::exception_ptr failure;
  try {
    co_await make_sure(host);
    acp::Order dead = acp::Bury{host};
    co_await arbiter_.order(std::move(dead));
    trouble_.clear();
    platform_.record("registry.fenced", {{"host", host.text}});
  } catch (const Error&) {
    failure = std::current_exception();
  }
  co_await end_turn(host, *turn);
  if (failure) std::rethrow_exception(failure);
}

Task<void> Fence::make_sure(NodeId host) {
  std::exception_ptr failure;
  try {
    if (!config_.switch_off || relies_on_watchdog(host))
      throw Error(ErrorKind::not_enabled,
                  "it has no usable watchdog, and 'registry.fence' names no fence agent; power it off, then run 'dwcp "
                  "cluster lost " +
                      host.text + "'");
    // Time for a program that is ended to be gone.
    co_await platform::with_deadline(platform_, config_.patience * 2, "fencing host '" + host.text + "'",
                                     config_.switch_off(host.text));
  } catch (const Error&) {
    failure = std::current_exception();
  }
  if (!failure) co_return;
  // A power switch that lost its power with the host does not answer.
  const bool off = co_await is_off_by_itself(host);
  if (!off) std::rethrow_exception(failure);
}

Duration Fence::watchdog_of(const NodeId& host) {
  hosts_.read(known());
  const HostRecord* record = hosts_.find(host);
  return record ? record->watchdog : Duration(0);
}

// Of a silent host. One that takes it back is there, and has as long again to be heard.
Task<void> Fence::doubt(NodeId host) {
  const auto since = silent_.find(host);
  if (since == silent_.end()) co_return;
  const Doubt now = Doubt::about(known(), host);
  const auto [seen, is_first] = doubts_.try_emplace(host, Turn{now.version, platform_.now()});
  if (!is_first && seen->second.version != now.version) {
    seen->second = {now.version, platform_.now()};
    if (now.state == Doubt::State::none) since->second = platform_.now();
  }
  const Duration wait = std::min(timing_of(host).doubt_after, silence_of(host) - timing_of(host).refutation);
  if (now.state != Doubt::State::none || platform_.now() - since->second < wait) co_return;
  acp::Order open = now.to(host, Doubt::State::open);
  const acp::Answer answer = co_await arbiter_.order(std::move(open));
  doubts_[host] = {answer.version, platform_.now()};
}

// Nothing that hangs on its lease runs there, whatever it has heard, from when a doubt has stood for lease and
// watchdog.
bool Fence::watchdog_has_expired(const NodeId& host) {
  return has_stood(host, timing_of(host).certainly(lease_of(host) + watchdog_of(host)));
}

bool Fence::has_stood(const NodeId& host, Duration time) {
  const Doubt now = Doubt::about(known(), host);
  const auto seen = doubts_.find(host);
  return now.state == Doubt::State::closed ||
         (now.state == Doubt::State::open && seen != doubts_.end() && seen->second.version == now.version &&
          platform_.now() - seen->second.seen >= time);
}

Task<bool> Fence::is_off_by_itself(NodeId host) {
  co_await decisions_->refresh();
  if (watchdog_of(host) == Duration(0) || !watchdog_has_expired(host)) co_return false;
  const Doubt now = Doubt::about(known(), host);
  if (now.state == Doubt::State::closed) co_return true;
  acp::Order close = now.to(host, Doubt::State::closed);
  co_await arbiter_.order(std::move(close));  // throws when the host was faster
  co_return true;
}

Task<std::optional<Version>> Fence::take_turn(NodeId host) {
  co_await decisions_->refresh();
  const acp::Setting* now = known().setting(fence_key(host));
  const Version version = now ? now->version : Version(0);
  if (now && !now->value.empty()) {
    // Whoever is at it may have died: then its turn is over when its program must be.
    Turn& seen = turns_[host];
    if (seen.version != version) seen = {version, platform_.now()};
    if (platform_.now() - seen.seen < (is_fast(host) && relies_on_watchdog(host) ? look_every : config_.patience * 3))
      co_return std::nullopt;
  }
  turns_.erase(host);
  const ByteSpan name = as_bytes(self_.text);
  acp::Order mine = acp::Set{fence_key(host), ByteVector(name.begin(), name.end()), version};
  std::optional<Version> turn;
  try {
    const acp::Answer answer = co_await arbiter_.order(std::move(mine));
    turn = answer.version;
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict) throw;
  }
  co_return turn;
}

Task<void> Fence::end_turn(NodeId host, Version turn) {
  acp::Order over = acp::Set{fence_key(host), {}, turn};
  try {
    co_await arbiter_.order(std::move(over));
  } catch (const Error& error) {
    platform_.record("registry.turn_not_ended", {{"host", host.text}, {"reason", error.detail()}});
  }
}

}  // namespace dwcp::node
