#include "scenarios/runner/link_series.hpp"

#include <algorithm>

namespace dwcp::scenarios {
namespace {

using reports::Timeline;

std::uint64_t lost_of(const sim::WireCounters& c) { return c.packets_lost + c.packets_overflow + c.packets_cut; }

}  // namespace

void LinkSeries::watch(const sim::Link& link, const std::string& first, const std::string& second) {
  for (const bool forward : {true, false}) {
    const Timeline::Labels labels{{"link", link.name()},
                                  {"direction", forward ? first + "->" + second : second + "->" + first}};
    watched_.push_back({&link.wire(forward ? sim::Direction::forward : sim::Direction::backward),
                        timeline_.open("link.rate_bps", "bit/s", labels, Timeline::Merge::mean),
                        timeline_.open("link.queue_bytes", "B", labels, Timeline::Merge::max),
                        timeline_.open("link.loss", "1", labels, Timeline::Merge::mean)});
    if (!watched_.back().rate) watched_.pop_back();  // the timeline is full
  }
}

void LinkSeries::look(Duration now) {
  if (now <= at_) return;
  for (Watched& watched : watched_) add(watched, now);
  at_ = now;
}

void LinkSeries::finish(Duration now) {
  look(now);
  for (Watched& watched : watched_) add_losses(watched, now, true);
}

void LinkSeries::add(Watched& w, Duration now) {
  // What came in one piece was on the line for a while: never more is shown than the line carries.
  const double seconds = to_seconds(now - at_);
  const BitRate rate = w.wire->options().rate;
  const Bytes carried = w.wire->carried();
  w.owed += static_cast<double>((carried - std::min(carried, w.carried)).value) * 8;
  w.carried = carried;
  const double shown = std::min(w.owed, static_cast<double>(std::max(w.capacity, rate).value) * seconds);
  w.owed -= shown;
  w.capacity = rate;
  if (w.rate) timeline_.add(*w.rate, at_, now, shown, seconds);
  if (w.queue) timeline_.hold(*w.queue, at_, now, static_cast<double>(w.wire->waiting().value));
  add_losses(w, now, false);
}

// What was lost while the line was cut is told apart from what was lost before and after.
void LinkSeries::add_losses(Watched& w, Duration now, bool all) {
  const sim::WireCounters& counters = w.wire->counters();
  const bool cut = w.wire->is_cut();
  const std::uint64_t sent = counters.packets_sent - w.written.packets_sent;
  const std::uint64_t lost = lost_of(counters) - lost_of(w.written);
  if (sent + lost == 0) {
    w.since = now;  // of a time in which nothing was sent there is nothing to say
    w.cut = cut;
    return;
  }
  if (!all && cut == w.cut && sent < loss_packets_min) return;
  // A cut takes what was sent before it, too.
  if (w.loss)
    timeline_.add(*w.loss, w.since, now, static_cast<double>(lost), static_cast<double>(std::max(sent, lost)));
  w.written = counters;
  w.since = now;
  w.cut = cut;
}

}  // namespace dwcp::scenarios
