#include "engine/migration/source/convergence/stage_pacer.hpp"

#include <algorithm>

namespace dwcp::migration {
namespace {

constexpr Duration drain_aim = std::chrono::milliseconds(200);  // a switchover begins with one more drain
constexpr Duration rest_least = std::chrono::milliseconds(50);
constexpr int rounds_per_drain = 2;
// A guest that cannot catch up leaves the link idle for most of the time.
constexpr unsigned slow_drains_max = 3;
constexpr int idle_factor = 3;
constexpr Duration back_off_max = std::chrono::seconds(30);

}  // namespace

Duration StagePacer::cost(const Look& now) const {
  if (now.link == BitRate(0)) return Duration(0);
  return transfer_time(now.made - std::min(now.made, began_->made), now.link);
}

void StagePacer::end_drain(const Look& now) {
  const Duration before = std::exchange(drain_time_, cost(now));
  remainder_ = now.read - began_->read;
  const Duration aim = std::min(drain_aim, now.downtime_max);
  if (drain_time_ <= aim / 2) rest_ = std::clamp(2 * rest_, rest_least, rest_max);
  if (drain_time_ > aim) rest_ = from_seconds(to_seconds(rest_) * to_seconds(aim) / to_seconds(drain_time_));
  rest_until_ = now.time + rest_;
  if (drain_time_ <= rounds_per_drain * now.downtime_max) {
    state_ = StagingState::ready;
    slow_drains_ = 0;
    slow_time_ = Duration(0);
    return;
  }
  rest_ = Duration(0);
  rest_until_ = now.time;
  if (drain_time_ < before * 4 / 5) return;  // it is catching up
  slow_time_ += drain_time_;
  if (++slow_drains_ % slow_drains_max != 0) return;
  state_ = StagingState::not_ready;
  rest_until_ = now.time + std::min(idle_factor * std::exchange(slow_time_, Duration(0)), back_off_max);
}

bool StagePacer::look(const Look& now) {
  if (!began_) began_ = now;
  if (state_ == StagingState::ready && cost(now) > rounds_per_drain * now.downtime_max)
    state_ = StagingState::catching_up;
  if (!now.is_resting) {
    // The stream of a guest that writes next to nothing may never end a round.
    if (now.has_sent_all && now.under_way == Bytes(0)) {
      end_drain(now);
      rest_until_.reset();
      began_ = now;
    }
    return false;
  }
  if (now.under_way > Bytes(0)) return false;
  if (!rest_until_) end_drain(now);
  if (now.time < *rest_until_) return false;
  rest_until_.reset();
  began_ = now;
  return true;
}

}  // namespace dwcp::migration
