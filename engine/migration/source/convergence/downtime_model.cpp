#include "engine/migration/source/convergence/downtime_model.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::migration {
namespace {

constexpr Duration window_length = std::chrono::seconds(2);
constexpr std::size_t window_samples_max = 256;
constexpr Duration queue_window = std::chrono::milliseconds(300);  // acknowledgements come in bursts

// Totals may fall, because data that is not yet encoded counts by an estimate.
Bytes increase(Bytes earlier, Bytes later) { return later - std::min(later, earlier); }

double bytes_unacked(const Measurement& m) {
  return static_cast<double>((m.wire_bytes_made - m.wire_bytes_acked).value);
}

}  // namespace

// The newest measurement that is at least this old, or else the oldest.
const Measurement& DowntimeModel::before(Duration age) const {
  const auto found = std::find_if(window_.rbegin(), window_.rend(),
                                  [&](const Measurement& m) { return window_.back().time - m.time >= age; });
  return found == window_.rend() ? window_.front() : *found;
}

void DowntimeModel::estimate_encoding(DowntimeEstimate& estimate) const {
  const Measurement& old = window_.front();
  const Measurement& now = window_.back();
  const auto ratio = [](Bytes wire, Bytes guest) {
    return guest.value == 0 ? 1.0 : static_cast<double>(wire.value) / static_cast<double>(guest.value);
  };
  // A window with too few bytes falls back to the whole migration's ratio.
  const auto lately = [&](Bytes earlier, Bytes total) {
    const Bytes guest = increase(earlier, total);
    return guest < MiB(1) ? ratio(now.wire_bytes_made, total)
                          : ratio(increase(old.wire_bytes_made, now.wire_bytes_made), guest);
  };
  const double unsent = std::max(lately(old.guest_bytes_read, now.guest_bytes_read), 1e-4);
  // Pages that the guest writes are unlike the run of zero or identical pages with which a first round may end.
  const auto content = [](const Measurement& m) { return m.guest_bytes_read - m.zero_bytes_read; };
  double dirty = lately(content(old), content(now));
  if (old.rounds <= 1) dirty = std::max(dirty, ratio(now.wire_bytes_made, content(now)));
  estimate.wire_per_dirty = std::max(std::min(dirty, 1.0), unsent);
  estimate.wire_per_unsent = now.rounds <= 1 ? unsent : estimate.wire_per_dirty;
}

// One bandwidth-delay product is in flight and does not wait. The rest drains at the recent rate, because the slowest
// of several paths may be the only one that is still busy.
void DowntimeModel::estimate_queue(DowntimeEstimate& estimate) const {
  const Measurement& old = before(queue_window);
  const Measurement& now = window_.back();
  const Bytes acked = now.wire_bytes_acked - old.wire_bytes_acked;
  estimate.rate_lately = static_cast<double>(rate_of(acked, now.time - old.time).value) / 8;
  estimate.path_is_stalled = now.time - old.time >= queue_window && estimate.rate_lately < estimate.rate / 4;
  estimate.queue_is_draining = increase(old.wire_bytes_made, now.wire_bytes_made) * 2 < acked;
  const double rtt = to_seconds(estimate.rtt);
  if (bytes_unacked(now) > estimate.rate * rtt)
    estimate.queue = bytes_unacked(now) / std::clamp(estimate.rate_lately, estimate.rate / 4, estimate.rate) - rtt;
}

// Losses come in bursts, so the chance depends on the share of measurements with losses, and on their density there.
double DowntimeModel::chance_of_retransmit(double bytes) const {
  unsigned busy = 0;
  unsigned lossy = 0;
  for (std::size_t i = 1; i < window_.size(); ++i) {
    if (window_[i].wire_bytes_acked > window_[i - 1].wire_bytes_acked) ++busy;
    if (window_[i].retransmits > window_[i - 1].retransmits) ++lossy;
  }
  if (lossy == 0) return 0;
  const double share = std::min(1.0, static_cast<double>(lossy) / std::max(1U, busy));
  const Measurement& first = window_.front();
  const Measurement& last = window_.back();
  const auto retransmits = static_cast<double>(last.retransmits - std::min(last.retransmits, first.retransmits));
  const auto acked = static_cast<double>(std::max(Bytes(1), last.wire_bytes_acked - first.wire_bytes_acked).value);
  return share * (1 - std::exp(-bytes * retransmits / acked / share));
}

DowntimeEstimate DowntimeModel::observe(const Measurement& now) {
  while (!window_.empty() && (now.time - window_.front().time > window_length || window_.size() >= window_samples_max))
    window_.pop_front();
  window_.push_back(now);
  const Measurement& old = window_.front();

  DowntimeEstimate estimate;
  estimate.goodput = rate_of(now.wire_bytes_acked - old.wire_bytes_acked, now.time - old.time);
  estimate.rtt = now.rtt_min > Duration(0) ? now.rtt_min : now.rtt;
  const BitRate path = now.link.value > 0 ? now.link : estimate.goodput;  // a small guest may never fill the path
  if (path.value == 0) return estimate;
  estimate.rate = static_cast<double>(path.value) / 8;
  estimate_encoding(estimate);
  estimate_queue(estimate);

  const double unsent = static_cast<double>(now.remaining.value) * estimate.wire_per_unsent;
  // The last page, Prepared and Commit each cross the path once. A loss among the last pages adds a round trip.
  const double round_trips = 1.5 + chance_of_retransmit(bytes_unacked(now) + unsent);
  estimate.fixed = to_seconds(host_cost_) + round_trips * to_seconds(estimate.rtt);
  estimate.disks = to_seconds(now.disks_take);
  estimate.pages = unsent / estimate.rate;
  estimate.writes_little =
      static_cast<double>(now.dirty_rate.value) / 8 * estimate.wire_per_unsent <= estimate.rate / 2;
  estimate.saturates_path =
      old.rounds > 1 && now.time - old.time >= window_length / 2 &&
      increase(old.wire_bytes_made, now.wire_bytes_made) > bytes_in(now.time - old.time, path) * 4 / 5;
  return estimate;
}

}  // namespace dwcp::migration
