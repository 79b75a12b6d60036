#include "engine/node/forecasts/processing.hpp"

#include <algorithm>
#include <vector>

namespace dwcp::node {
namespace {

// Of two processors that do nothing else more than 200 MB/s; a busy host has a fraction of that.
constexpr BitRate unseen_least_per_core(200'000'000);
constexpr unsigned cores_min = 2, cores_max = 8;  // that one migration keeps busy
constexpr double full = 0.8;                      // of what the path carries, as it is measured in passing
constexpr double off = 1.5;                       // from one move to the next
constexpr Bytes tells_least = MiB(8);

BitRate times(BitRate rate, double by) {
  return BitRate(static_cast<std::uint64_t>(static_cast<double>(rate.value) * by));
}

}  // namespace

void Processing::learn(const migration::Report& report, BitRate path) {
  if (report.bytes_guest < tells_least || report.transfer_time <= Duration(0)) return;
  const BitRate carried = rate_of(report.bytes_acknowledged, report.transfer_time);
  seen_.push_back(
      {rate_of(report.bytes_guest, report.transfer_time), path > BitRate(0) && carried >= times(path, full)});
  if (seen_.size() > kept_max) seen_.pop_front();
}

pba::Range<BitRate> Processing::expected(unsigned cores) const {
  std::vector<BitRate> limited;
  BitRate most{0};
  for (const Seen& one : seen_) {
    if (!one.path_was_full) limited.push_back(one.rate);
    most = std::max(most, one.rate);
  }
  const BitRate unseen = unseen_least_per_core * std::clamp(cores, cores_min, cores_max);
  if (limited.empty()) return {.least = seen_.empty() ? unseen : times(most, 1 / off)};
  std::ranges::sort(limited);
  return {times(limited.front(), 1 / off), limited[limited.size() / 2], times(limited.back(), off)};
}

}  // namespace dwcp::node
