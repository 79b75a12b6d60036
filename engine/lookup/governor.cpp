#include "engine/lookup/governor.hpp"

#include <algorithm>

namespace dwcp::lookup {
namespace {

// A lookup costs 9 bytes, and a page rarely compresses to less than 400.
constexpr double hits_to_start = 0.08, hits_to_go_on = 0.02, hits_expected = 0.5;
constexpr double sample_memory = 128, recent_memory = 2048, lasting_memory = 8192;  // pages
constexpr double latency_weight = 0.125;
constexpr Duration interval_least = std::chrono::milliseconds(600), back_off_max = std::chrono::minutes(5);
constexpr Duration patience_max = std::chrono::seconds(4);
constexpr Duration plain_interval = std::chrono::milliseconds(400);
constexpr int interval_latencies = 3;
// Of the plain rate, which is an upper bound: compression may not keep up with the link.
constexpr double rate_to_go_on = 0.7;

constexpr double vote_decay = 0.97, credit_max = 16;
constexpr double edge_hits_to_go_on = 0.04, credit_per_page = 1.0 / 32;

void blend(double& mean, std::size_t pages, std::size_t hits, double memory) {
  if (pages == 0) return;
  const auto count = static_cast<double>(pages);
  mean += std::min(1.0, count / memory) * (static_cast<double>(hits) / count - mean);
}

}  // namespace

Duration answer_patience(BitRate plain) {
  if (plain == BitRate(0)) return interval_least;
  return std::clamp(transfer_time(backlog_least, plain), interval_least, patience_max);
}

void Governor::activate(const char* reason, TimePoint now) {
  active_ = true;
  reason_ = reason;
  lasting_hits_ = recent_hits_;
  abandoned_rate_ = BitRate(0);
  interval_began_ = now;
  interval_pages_ = looks_ = blocked_looks_ = 0;
}

void Governor::expect_hits(TimePoint now) {
  recent_hits_ = hits_expected;
  activate("the disks have an index", now);
}

void Governor::sampled(std::size_t pages, std::size_t hits, TimePoint now) {
  if (active_) return;
  blend(recent_hits_, pages, hits, sample_memory);
  if (recent_hits_ >= hits_to_start && now >= resumes_) activate("a sample was found on the disks", now);
}

void Governor::resolved(std::size_t pages, std::size_t found, Duration took, TimePoint now) {
  latency_ = latency_ == Duration(0) ? took : latency_ + from_seconds(latency_weight * to_seconds(took - latency_));
  interval_pages_ += pages;
  blend(recent_hits_, pages, found, recent_memory);
  blend(lasting_hits_, pages, found, lasting_memory);
  if (!active_ || lasting_hits_ >= hits_to_go_on) return;
  active_ = false;
  reason_ = "few pages are on the disks";
  resumes_ = now;
}

// The plain rate was an estimate. Where processors limit it, lookups may have been faster after all.
void Governor::check_plain_rate(TimePoint now) {
  if (abandoned_rate_ == BitRate(0) || now - interval_began_ < plain_interval) return;
  const BitRate rate =
      rate_of(page_size * std::exchange(interval_pages_, 0), now - std::exchange(interval_began_, now));
  if (rate == BitRate(0) || rate >= abandoned_rate_) return;
  plain_measured_ = rate;
  activate("sending is slower than lookups were", now);
}

void Governor::observe(bool blocked, BitRate plain, TimePoint now) {
  if (!active_) return check_plain_rate(now);
  if (plain_measured_ > BitRate(0)) plain = std::min(plain, plain_measured_);
  if (!blocked && looks_ == 0) {  // an interval begins with a wait
    interval_began_ = now;
    interval_pages_ = 0;
    return;
  }
  ++looks_;
  if (blocked) ++blocked_looks_;
  const Duration interval = now - interval_began_;
  if (interval < std::max(answer_patience(plain), std::min(interval_latencies * latency_, 2 * interval_least))) return;
  const BitRate rate = rate_of(page_size * interval_pages_, interval);
  if (2 * blocked_looks_ > looks_ &&
      static_cast<double>(rate.value) < rate_to_go_on * static_cast<double>(plain.value)) {
    suspend("sending is faster than the destination's storage", now);
    abandoned_rate_ = rate;
  }
  interval_began_ = now;
  interval_pages_ = looks_ = blocked_looks_ = 0;
}

void Governor::suspend(const char* reason, TimePoint now) {
  active_ = false;
  reason_ = reason;
  back_off_ = std::min(2 * back_off_, back_off_max);
  resumes_ = now + back_off_;
}

std::optional<std::size_t> ShiftEstimate::best() const {
  if (credit_ <= 0) return std::nullopt;
  return std::ranges::max_element(votes_) - votes_.begin();
}

void ShiftEstimate::probed(std::uint64_t hits) {
  if (hits == 0) return;
  for (std::size_t shift = 0; shift < shift_count; ++shift)
    votes_[shift] = vote_decay * votes_[shift] + static_cast<double>(hits >> shift & 1);
  credit_ = std::min(credit_ + 1, credit_max);
}

void ShiftEstimate::tried(std::size_t pages, std::size_t found) {
  const double surplus = static_cast<double>(found) - edge_hits_to_go_on * static_cast<double>(pages);
  credit_ = std::clamp(credit_ + credit_per_page * surplus, 0.0, credit_max);
}

}  // namespace dwcp::lookup
