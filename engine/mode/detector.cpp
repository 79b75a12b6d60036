#include "engine/mode/detector.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace dwcp::mode {
namespace {

constexpr double rate_noise = 0.1;
constexpr double rtt_noise = 0.1;  // of the round trip, and
constexpr Duration rtt_noise_least = std::chrono::microseconds(200);
constexpr double undiminished = 0.7;  // of what arrived before, what still does when only the queue has grown
constexpr Duration not_ours_least = std::chrono::milliseconds(400);
constexpr Bytes queue_most = MiB(4);  // that usual switches and lines hold of one host's traffic
constexpr Duration steady_for = std::chrono::milliseconds(300);  // and up to twice as long: several samples
constexpr Duration rate_memory = std::chrono::milliseconds(150), rtt_memory = std::chrono::milliseconds(250);

double weight_of(Duration passed, Duration memory) { return to_seconds(passed) / to_seconds(passed + memory); }

BitRate share_of(double share, BitRate rate) {
  return BitRate(static_cast<std::uint64_t>(share * static_cast<double>(rate.value)));
}

Duration longer(Duration time, double by) { return from_seconds(to_seconds(time) * (1 + by)); }

std::string percent(double share) {
  const int hundredths = static_cast<int>(share * 10'000 + 0.5);
  if (hundredths == 0) return "< 0.01 %";
  const std::string rest = std::to_string(hundredths % 100);
  return std::to_string(hundredths / 100) + "." + (rest.size() < 2 ? "0" : "") + rest + " %";
}

std::string clock_time(WallTime at) {
  const auto day = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::hh_mm_ss time(at - day);
  const auto two = [](std::int64_t n) { return (n < 10 ? "0" : "") + std::to_string(n); };
  return two(time.hours().count()) + ":" + two(time.minutes().count()) + " UTC";
}

}  // namespace

bool Detector::add(const Sample& sample) {
  if (any_ && sample.time < last_) return false;
  // Long pauses say nothing: each sample speaks for a quarter of the dwell time at most.
  const Duration passed = any_ ? std::min(sample.time - last_, dwell / 4) : Duration(0);
  any_ = true;
  last_ = sample.time;
  streams_ = sample.streams;
  loss_.add(sample.time, sample.segments, sample.repeated);
  if (sample.repeated > 0) {
    lost_at_ = sample.time;
    any_loss_ = true;
  }
  if (sample.rate > BitRate(0)) {
    const double weight = arriving_ == BitRate(0) ? 1 : weight_of(passed, rate_memory);
    arriving_ = share_of(1 - weight, arriving_) + share_of(weight, sample.rate);
  }
  take_rtt(sample);
  take_rate(sample, passed);
  if (rtt_ > Duration(0)) weigh(looks_like(), passed, sample.decides);
  return true;
}

void Detector::insist_on(std::optional<Mode> wanted) {
  const auto before = mode();
  wanted_ = wanted;
  noted(before);
}

void Detector::noted(std::optional<Mode> before) {
  if (mode() != before) ++epoch_;
}

// Not by the queue of our own traffic.
bool Detector::is_longer(const Sample& sample, Duration passed) {
  if (!rise_) rise_.emplace();
  const bool fits_a_queue = bytes_in(sample.rtt - rtt_, sample.rate) <= queue_most;
  const bool is_less = !fits_a_queue || arriving_ < share_of(undiminished, rate_before_);
  // Moments in which less arrives are no sign; a while is, whatever comes after it.
  if (rise_->not_ours < not_ours_least)
    rise_->not_ours = is_less ? rise_->not_ours + passed : std::max(Duration(0), rise_->not_ours - passed);
  if (rise_->not_ours < not_ours_least) return false;
  rise_->lasted += passed;
  // Falls at once, and rises slowly: somebody's burst is soon over.
  if (sample.rtt < rise_->level || rise_->level == Duration(0))
    rise_->level = sample.rtt;
  else
    rise_->level += from_seconds(to_seconds(sample.rtt - rise_->level) * weight_of(passed, rtt_memory));
  return true;
}

void Detector::take_rtt(const Sample& sample) {
  if (sample.rtt <= Duration(0)) return;
  const Duration passed = std::min(sample.time - rtt_at_, dwell / 4);
  rtt_at_ = sample.time;
  const Duration least = sample.rtt_least > Duration(0) ? std::min(sample.rtt, sample.rtt_least) : sample.rtt;
  if (rtt_ == Duration(0) || least < rtt_) rtt_ = least;
  if (rtt_least_ == Duration(0) || least < rtt_least_) rtt_least_ = least;
  rtt_now_ = rtt_;
  if (sample.rtt <= longer(rtt_, rtt_noise) + rtt_noise_least) {
    rise_.reset();
  } else if (is_longer(sample, passed)) {
    rtt_now_ = sample.rtt;
    if (rise_->lasted < dwell) return;
    rtt_ = rise_->level;
    rate_before_ = sample.rate;
    rise_.reset();
  }
}

BitRate Detector::Steady::add(const Sample& sample) {
  if (sample.time - began > 2 * steady_for) now.reset();  // a pause says nothing
  if (sample.time - began > steady_for) {
    before = std::exchange(now, std::nullopt);
    began = sample.time;
  }
  now = std::min(now.value_or(sample.rate), sample.rate);
  return std::min(*now, before.value_or(*now));
}

void Detector::take_rate(const Sample& sample, Duration passed) {
  if (sample.rate == BitRate(0) && !sample.under_way) return;
  const BitRate steady = steady_.add(sample);
  if (sample.rate == BitRate(0)) return;
  const double weight = weight_of(passed, rate_memory);
  const auto smoothed = [&](BitRate known) { return share_of(1 - weight, known) + share_of(weight, sample.rate); };
  if (steady > rate_before_ && steady_.before)  // the first samples see buffers being filled
    rate_before_ = steady;
  else if (!sample.limited && !rise_)
    rate_before_ = smoothed(rate_before_);
  if (sample.limited) {
    // What was measured while the path was full is not doubted for a little more.
    if (steady <= (rate_is_least_ ? rate_ : share_of(1 + rate_noise, rate_))) return;
    rate_ = steady;
  } else {
    rate_ = rate_is_least_ ? std::max(steady, smoothed(rate_)) : smoothed(rate_);
  }
  rate_is_least_ = sample.limited;
}

// Near hosts are as far as they ever were, and the rest is a queue: BBR keeps one for a while, and loses much by it,
// when a way has become shorter.
double Detector::left_to_cubic() const {
  return cubic_share(loss_.share(), rtt_now_ < near_rtt ? rtt_least_ : rtt_now_, streams_, rate_);
}

Mode Detector::looks_like() const {
  const auto stays = [this](Mode mode) { return measured_ == mode ? hysteresis : 0.0; };
  const bool far = longer(rtt_now_, stays(Mode::internet)) > far_rtt;
  if (far || left_to_cubic() < cubic_share_least * (1 + stays(Mode::internet))) return Mode::internet;
  const double loyal = stays(Mode::datacenter);
  const bool near = rtt_now_ < longer(near_rtt, loyal);
  return near && rate_ >= share_of(1 - loyal, fast) ? Mode::datacenter : Mode::hybrid;
}

void Detector::weigh(Mode looks, Duration passed, bool at_once) {
  const auto before = mode();
  if (looks == measured_) {
    for (Duration& time : spoken_for_) time = std::max(Duration(0), time - 2 * passed);
    return;
  }
  spoken_for_[static_cast<std::size_t>(looks)] += passed;
  const Duration against = std::accumulate(spoken_for_.begin(), spoken_for_.end(), Duration(0));
  // The first one is not waited for where it is plain.
  const bool plain = at_once || looks == Mode::datacenter || rtt_ > far_rtt;
  if (against < dwell && (measured_ || !plain)) return;
  // While a path changes it may pass through a third mode, so what it looks like now must have lasted, too.
  const bool lasted = against < dwell || spoken_for_[static_cast<std::size_t>(looks)] >= dwell / 3;
  measured_ = lasted ? looks : static_cast<Mode>(std::ranges::max_element(spoken_for_) - spoken_for_.begin());
  spoken_for_ = {};
  noted(before);
}

std::string Detector::reason(TimePoint now, std::optional<WallTime> calendar, std::optional<Mode> wanted) const {
  if (!wanted) wanted = wanted_;
  const auto kind = wanted ? wanted : measured_;
  std::string text = kind ? std::string(name_of(*kind)) + ": " : "not known yet: ";
  if (wanted) text += "as configured";
  if (rtt_ == Duration(0)) return text + (wanted ? "" : "nothing was measured");
  if (wanted) text += "; measured ";
  text += to_string(rtt_);
  if (rate_ > BitRate(0)) text += (rate_is_least_ ? ", at least " : ", ") + to_string(rate_);
  return text + ", " + loss_text(now, calendar);
}

std::string Detector::loss_text(TimePoint now, std::optional<WallTime> calendar) const {
  if (const double lost = loss_.share(); lost > 0) {
    const double left = left_to_cubic();
    return percent(lost) + " lost" +
           (left < cubic_share_least ? ", which limits CUBIC to " + percent(left) + " of the link" : "");
  }
  if (!any_loss_) return "no loss";
  const Duration since = now - lost_at_;
  if (!calendar) return "no loss for " + to_string(since);
  return "no loss since " + clock_time(*calendar - std::chrono::duration_cast<std::chrono::seconds>(since));
}

}  // namespace dwcp::mode
