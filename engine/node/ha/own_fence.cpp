// A host whose protected guests cannot be ended in time starts anew: its watchdog is fed only while it is known that
// none of them may run elsewhere. The others know from its record how long that takes, and wait for it.
#include "engine/node/ha/doubt.hpp"
#include "engine/node/ha/restarts.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr int feeds_in_count = 6;
constexpr Duration last_word = std::chrono::seconds(5);  // to the cluster, of an agent that ends

}  // namespace

Task<void> Restarts::keep_watchdog() {
  const auto self = shared_from_this();
  while (!laid_down_) {
    std::string trouble;
    try {
      care_for_watchdog();
    } catch (const Error& error) {
      trouble = error.detail();
    }
    if (!trouble.empty() && trouble != watchdog_trouble_)
      platform_.record("registry.no_watchdog", {{"reason", trouble}});
    watchdog_trouble_ = std::move(trouble);
    co_await platform::sleep_for(platform_, counting_ ? *counting_ / feeds_in_count : look_every);
  }
}

// Nothing here waits for anybody: whatever else stands still, this goes on.
void Restarts::care_for_watchdog() {
  const bool safe = safe_at_ && platform_.now() - *safe_at_ < *lease_;
  if (counting_ && safe) return watchdog_->device->feed();
  if (counting_)
    throw Error(Errc::timed_out,
                "protected guests could not be ended in time: this host starts anew within " + to_string(*counting_));
  if (!safe || !has_protected()) return;
  counting_ = watchdog_->device->start(watchdog_->counts);
  told_.reset();  // that it counts is news
}

// The others know first that they would wait in vain. Throws Error when they do not.
Task<void> Restarts::stop_watchdog() {
  hosts_.read(known());
  if (const HostRecord* before = hosts_.find(self_); before && before->watchdog > Duration(0)) {
    HostRecord own = *before;
    own.watchdog = Duration(0);
    acp::Order order = hosts_.keep(own).value();
    co_await arbiter_.order(std::move(order));
  }
  counts_on_ = !watchdog_->device->stop();
  if (!counts_on_) counting_.reset();
}

// Before a protected guest starts: what others know of the watchdog holds.
Task<void> Restarts::make_good() {
  if (watchdog_ && !laid_down_ && !counting_) {
    try {
      care_for_watchdog();
    } catch (const Error& error) {
      watchdog_trouble_ = error.detail();
    }
  }
  hosts_.read(known());
  const HostRecord* said = hosts_.find(self_);
  if (counting_ || !said || said->watchdog == Duration(0)) co_return;
  HostRecord own = *said;
  own.watchdog = Duration(0);
  acp::Order order = hosts_.keep(own).value();
  co_await arbiter_.order(std::move(order));
}

// Precondition: what is known is new. A doubt that this host takes back counts as one until the next question: it may
// have been closed meanwhile.
Task<bool> Restarts::is_doubted() {
  const Doubt doubt = Doubt::about(known(), self_);
  const bool dead = known().is_dead(self_);
  try {
    if (doubt.state == Doubt::State::closed && !dead) {
      // Whoever closed it has not come to say that this host is lost: its guests may be had when they are off.
      const bool ended = co_await end_protected();
      if (!ended) co_return true;
      acp::Order lost = acp::Bury{self_};
      co_await arbiter_.order(std::move(lost));
    }
    if (doubt.state != Doubt::State::none) {
      acp::Order here = doubt.to(self_, Doubt::State::none);
      co_await arbiter_.order(std::move(here));
    }
  } catch (const Error& error) {
    platform_.record("registry.doubted", {{"failure", error.what()}});
  }
  co_return dead || doubt.state != Doubt::State::none;
}

Task<void> Restarts::lay_down() {
  const auto self = shared_from_this();
  laid_down_ = true;
  if (!counting_) co_return;
  std::string failure;
  try {
    co_await platform::with_deadline(platform_, last_word, "the cluster's answer", stop_watchdog());
  } catch (const Error& error) {
    failure = error.detail();
  }
  if (!failure.empty()) {  // others may start them before long
    platform_.record("registry.lease_given_up", {{"reason", failure}});
    const bool ended = co_await end_protected();
    if (ended && watchdog_->device->stop()) counting_.reset();
  }
  if (counting_) platform_.record("registry.watchdog_counts_on", {{"seconds", to_seconds(*counting_)}});
}

}  // namespace dwcp::node
