#include "engine/node/forecasts/egress.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::node {
namespace {

constexpr Duration sender_silence_max = std::chrono::milliseconds(1200);  // progress comes at least once a second
constexpr Duration sender_counts_for = std::chrono::milliseconds(150);
constexpr Duration egress_lifetime = std::chrono::minutes(10);
constexpr double egress_memory_s = 60, busy_seconds_min = 0.2;
constexpr double egress_error = 1.1;  // a factor

}  // namespace

void Egress::add(const VmId& vm, Bytes sent, TimePoint now) {
  if (now - last_ > egress_lifetime) *this = {};
  std::erase_if(senders_, [&](const auto& entry) { return now - entry.second.seen > sender_silence_max; });
  if (const auto known = senders_.find(vm); known != senders_.end() && sent >= known->second.sent) {
    // A migration that has ended reports nothing more, so it counts only until the others have reported again.
    const Duration since = now - known->second.seen, recent = std::max(2 * since, sender_counts_for);
    const auto active =
        std::ranges::count_if(senders_, [&](const auto& one) { return now - one.second.seen <= recent; });
    const double seconds = to_seconds(now - last_), kept = std::exp(-seconds / egress_memory_s);
    bytes_ = bytes_ * kept + static_cast<double>((sent - known->second.sent).value);
    busy_seconds_ = busy_seconds_ * kept + seconds;
    sender_seconds_ = sender_seconds_ * kept + seconds * static_cast<double>(active);
    last_ = now;
  } else if (senders_.size() == senders_.count(vm) || now - last_ > sender_counts_for) {
    last_ = now;  // the host was idle
  }
  senders_[vm] = {sent, now};
}

std::optional<pba::Quantiles<BitRate>> Egress::share(unsigned migrations, TimePoint now) const {
  if (busy_seconds_ < busy_seconds_min || bytes_ <= 0 || now - last_ > egress_lifetime) return std::nullopt;
  const auto rate = [](double bytes_per_second) { return BitRate(static_cast<std::uint64_t>(8 * bytes_per_second)); };
  // With another number of migrations than so far, either their total stays or the rate of each does.
  const double shared = bytes_ / busy_seconds_ / migrations, each = bytes_ / sender_seconds_;
  const double low = std::min(shared, each) / egress_error, high = std::max(shared, each) * egress_error;
  return pba::Quantiles<BitRate>{rate(low), rate((low + shared) / 2), rate(shared), rate((shared + high) / 2),
                                 rate(high)};
}

}  // namespace dwcp::node
