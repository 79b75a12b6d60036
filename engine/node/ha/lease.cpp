#include "engine/node/ha/lease.hpp"

#include <algorithm>

#include "engine/node/ha/doubt.hpp"
#include "engine/node/ha/fence_timing.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr int renewals_per_lease = 6, feeds_per_timeout = 6;
constexpr Duration hedge_interval = std::chrono::seconds(1);
constexpr Duration renewal_interval_max = std::chrono::seconds(5), release_timeout = std::chrono::seconds(5);

}  // namespace

void Lease::configure(Duration duration, std::optional<WatchdogConfig> watchdog) {
  duration_ = duration;
  watchdog_ = std::move(watchdog);
}

// A restart of the agent does not extend a lease that was already running out.
void Lease::start(platform::Scope& scope) {
  if (!duration_) return;
  const platform::WallTime now = ha_.platform.wall_time(), since = ha_.state.get().unrenewed_since.value_or(now);
  renewed_at_ = ha_.platform.now() - std::clamp<Duration>(now - since, Duration(0), *duration_);
  if (!ha_.state.get().protected_guests.empty()) ha_.state.edit().unrenewed_since = since;
  scope.spawn(keep_renewing());
  if (*duration_ < FenceTiming::standard_lease_min) scope.spawn(hedge_renewals(scope));
  if (watchdog_) scope.spawn(keep_feeding());
}

bool Lease::is_protected(const std::string& guest) {
  return ha_.store.is_protected(guest) || ha_.state.get().protected_guests.contains(guest);
}

bool Lease::owns_protected() {
  return std::ranges::any_of(ha_.store.book().guests(),
                             [this](const auto& guest) { return ha_.store.own(guest.first); });
}

Task<void> Lease::keep_renewing() {
  platform::Platform& platform = ha_.platform;
  const Duration timeout = *duration_ / renewals_per_lease, interval = std::min(timeout, renewal_interval_max);
  for (TimePoint began;; co_await platform::sleep_until(platform, began + interval)) {
    began = platform.now();
    if (!armed_ && ha_.state.get().protected_guests.empty() && ha_.store.book().guests().empty()) {
      renewed_at_ = began;
      continue;
    }
    try {
      co_await platform::with_deadline(platform, timeout, "renewing the lease", renew());
      const HostRecord* published = ha_.store.hosts().find(ha_.store.self());
      const bool relied_on = published && published->watchdog > Duration(0);
      if (armed_ && !cannot_disarm_ && !relied_on && !owns_protected()) disarm();
      continue;
    } catch (const Error&) {
      const auto age = std::chrono::ceil<std::chrono::seconds>(platform.now() - renewed_at_);
      if (!ha_.state.get().unrenewed_since) ha_.state.edit().unrenewed_since = platform.wall_time() - age;
    }
    if (platform.now() + timeout < renewed_at_ + *duration_) continue;  // there is time for another attempt
    const bool all_off = co_await power_off_protected();
    if (all_off) safe_at_ = began;
  }
}

// While a short lease is overdue, further attempts take other routes, and get more time.
Task<void> Lease::hedge_renewals(platform::Scope& scope) {
  for (std::size_t turn = 0;;) {
    co_await platform::sleep_until(ha_.platform,
                                   std::max(renewed_at_ + *duration_ / 3, ha_.platform.now() + hedge_interval));
    const Duration age = ha_.platform.now() - renewed_at_;
    if (age < *duration_ / 3 || age >= *duration_) continue;
    scope.spawn(hedge(renew()));
    if (!ha_.store.lease_relay || !ha_.store.was_refreshed()) continue;
    std::vector<NodeId> near, far;
    for (const auto& [name, record] : ha_.store.hosts().hosts())
      if (record.host != ha_.store.self() && !ha_.store.known().is_dead(record.host))
        (record.place.site == ha_.here.place.site ? near : far).push_back(record.host);
    ++turn;
    if (!near.empty()) scope.spawn(hedge(renew_through(near[turn % near.size()])));
    for (const std::size_t index : {turn, turn + far.size() / 2})
      if (!far.empty()) scope.spawn(hedge(renew_through(far[index % far.size()])));
  }
}

Task<void> Lease::hedge(Task<void> renewal) {
  try {
    co_await platform::with_deadline(ha_.platform, *duration_ / 2, "renewing the lease", std::move(renewal));
  } catch (const boost::system::system_error&) {
    // keep_renewing() acts on the expiry.
  }
}

Task<void> Lease::renew_through(NodeId host) {
  const TimePoint asked = ha_.platform.now();
  co_await ha_.store.lease_relay(std::move(host));
  extend(asked);
}

void Lease::extend(TimePoint asked) {
  safe_at_ = renewed_at_ = std::max(renewed_at_, asked);
  if (ha_.state.get().unrenewed_since) ha_.state.edit().unrenewed_since.reset();
  if (watchdog_ && !released_) feed();
}

// A reply proves that there was a quorum, and no doubt about this host, when the request was sent.
Task<void> Lease::renew() {
  ProtectionStore& store = ha_.store;
  const TimePoint asked = ha_.platform.now();
  co_await store.refresh();
  co_await refute_doubt();
  if (store.known().is_dead(store.self()))
    throw Error(ErrorKind::wrong_state, "host '" + store.self().text + "' is still marked as dead");
  if (duration_) co_await store.publish_lease(*duration_);
  extend(asked);
  co_await publish_watchdog();
}

// Throws if the doubt is closed in the meantime.
Task<void> Lease::refute_doubt() {
  ProtectionStore& store = ha_.store;
  const Doubt doubt = Doubt::about(store.known(), store.self());
  if (doubt.state == Doubt::State::none) co_return;
  if (doubt.state == Doubt::State::closed && !store.known().is_dead(store.self())) {
    // The host that closed it may mark this one as dead at any moment.
    const bool all_off = co_await power_off_protected();
    if (!all_off) throw Error(Errc::hypervisor_failed, "protected guests could not be powered off");
    acp::Order bury = acp::Bury{store.self()};
    co_await store.order(std::move(bury));
  }
  acp::Order refute = doubt.to(store.self(), Doubt::State::none);
  co_await store.order(std::move(refute));
  co_await store.refresh();
}

// Includes guests in a hand-over, and those that the registry assigns to another host. False: one may still run.
Task<bool> Lease::power_off_protected() {
  bool all_off = permit_.use_count() == 1;
  LocalSurvey survey;
  try {
    survey = co_await ha_.guests.survey();
  } catch (const Error& error) {
    ha_.platform.record("registry.lease_over", {{"vm", ""}, {"failure", error.detail()}});
    co_return false;
  }
  for (const auto& [id, guest] : survey.guests) {
    if (guest.state == migration::GuestState::absent || guest.quarantined) continue;
    if (!is_protected(id)) {
      all_off = all_off && ha_.store.was_refreshed();  // the stored list may come from a backup
      continue;
    }
    std::string failure;
    try {
      co_await ha_.guests.power_off(id, guest.vm);
    } catch (const Error& error) {
      failure = error.detail();
      all_off = false;
    }
    ha_.platform.record("registry.lease_over", {{"vm", guest.vm.text}, {"failure", failure}});
  }
  co_return all_off;
}

Task<std::shared_ptr<void>> Lease::permit_start() {
  co_await renew();
  co_return permit_;
}

Task<void> Lease::keep_feeding() {
  while (!released_) {
    feed();
    co_await platform::sleep_for(ha_.platform, armed_ ? *armed_ / feeds_per_timeout : std::chrono::seconds(1));
  }
}

// Never waits, so that it continues whatever else hangs.
void Lease::feed() {
  const bool safe = safe_at_ && ha_.platform.now() - *safe_at_ < *duration_;
  std::string error;
  try {
    if (armed_ && safe) {
      watchdog_->device->feed();
    } else if (armed_) {
      error = "protected guests could not be powered off in time; this host resets within " + to_string(*armed_);
    } else if (safe && (owns_protected() || ha_.state.get().watchdog_armed)) {
      armed_ = watchdog_->device->start(watchdog_->counts);
      ha_.state.edit().watchdog_armed = true;
    }
  } catch (const Error& failed) {
    error = failed.detail();
  }
  if (!error.empty() && error != watchdog_error_) ha_.platform.record("registry.no_watchdog", {{"reason", error}});
  watchdog_error_ = std::move(error);
}

// Tells the other hosts whether they may rely on the watchdog. They must stop doing so before it is disarmed.
Task<void> Lease::publish_watchdog() {
  return ha_.store.update([this]() -> std::optional<acp::Set> {
    const Duration timeout = offers_watchdog() ? std::chrono::ceil<std::chrono::seconds>(*armed_) : Duration(0);
    const HostRecord* published = ha_.store.hosts().find(ha_.store.self());
    // A release always writes: that invalidates an offer which is still in flight.
    if (!published || (published->watchdog == timeout && !released_)) return {};
    HostRecord record = *published;
    record.watchdog = timeout;
    return ha_.store.hosts().keep(record).value();
  });
}

void Lease::disarm() {
  cannot_disarm_ = !watchdog_->device->stop();
  if (!cannot_disarm_) armed_.reset();
  ha_.state.edit().watchdog_armed = cannot_disarm_;
}

Task<void> Lease::release() {
  released_ = true;
  if (!armed_) co_return;
  bool safe = false;
  try {
    co_await platform::with_deadline(ha_.platform, release_timeout, "withdrawing the watchdog", publish_watchdog());
    safe = true;
  } catch (const Error& error) {
    ha_.platform.record("registry.lease_given_up", {{"reason", error.detail()}});
  }
  if (!safe) safe = co_await power_off_protected();
  if (safe) disarm();
  if (armed_) ha_.platform.record("registry.watchdog_counts_on", {{"seconds", to_seconds(*armed_)}});
}

}  // namespace dwcp::node
