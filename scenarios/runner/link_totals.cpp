#include "scenarios/runner/link_totals.hpp"

#include <algorithm>

namespace dwcp::scenarios {
namespace {

constexpr Duration one_second = std::chrono::seconds(1);

}  // namespace

void LinkTotals::watch(const std::vector<sim::Link*>& links) {
  for (const sim::Link* link : links) {
    links_.push_back(link);
    for (const sim::Direction direction : {sim::Direction::forward, sim::Direction::backward})
      ways_.push_back({&link->wire(direction)});
  }
}

void LinkTotals::look(Duration now) {
  if (now - since_ >= one_second) end_second(now);
}

void LinkTotals::end_second(Duration now) {
  for (Way& way : ways_) {
    const Bytes carried = way.wire->carried();
    const double rate =
        static_cast<double>((carried - std::min(carried, way.before)).value) * 8 / to_seconds(now - since_);
    way.peak = std::max(way.peak, std::min(rate, static_cast<double>(way.wire->options().rate.value)));
    way.before = carried;
  }
  since_ = now;
}

std::vector<reports::LinkResult> LinkTotals::results(Duration now) {
  if (since_ == Duration::zero() && now > since_) end_second(now);  // the run was shorter than that
  std::vector<reports::LinkResult> results;
  for (std::size_t i = 0; i < links_.size(); ++i) {
    reports::LinkResult one;
    one.name = links_[i]->name();
    double lost = 0, sent = 0;
    for (const Way& way : {ways_[2 * i], ways_[2 * i + 1]}) {
      const sim::WireCounters& c = way.wire->counters();
      const Bytes carried = way.wire->carried();
      one.bytes += carried;
      const double most = static_cast<double>(way.wire->options().rate.value) * to_seconds(now) / 8;
      if (most > 0)
        one.utilisation = std::max(one.utilisation, std::min(1.0, static_cast<double>(carried.value) / most));
      one.peak = std::max(one.peak, BitRate(static_cast<std::uint64_t>(way.peak)));
      lost += static_cast<double>(c.packets_lost + c.packets_overflow + c.packets_cut);
      sent += static_cast<double>(c.packets_sent);
    }
    one.loss = sent > 0 ? std::min(1.0, lost / sent) : 0;
    results.push_back(std::move(one));
  }
  return results;
}

}  // namespace dwcp::scenarios
