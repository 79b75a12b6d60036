#include "engine/migration/path/line_turns.hpp"

#include <algorithm>

namespace dwcp::migration {
namespace {

// More than jitter makes of a round trip: a queue stands.
constexpr double queue_share = 0.25;
constexpr double queue_often = 0.2;  // of the time: more than first bursts make
constexpr Duration shows_within = std::chrono::milliseconds(100);
constexpr Duration takes_most = std::chrono::hours(24);
constexpr Duration queue_least = std::chrono::milliseconds(2);
// A stream sends in bursts, one in each round trip.
constexpr Duration arrives_over = std::chrono::milliseconds(50);

// Waited for on top, where the first guest was too small to fill the line. With fewer the rest crowd a narrow one, with
// more they are late on a wide one.
constexpr int unknown_round_trips = 3;

// The first bursts of its streams overflow a slow line's queue before round trips, which are smoothed, tell. Fewer
// losses may be the path's own.
constexpr double drowned = 0.1;
constexpr std::uint64_t tells_of_loss = 50;

bool queue_overflows(const LineTurns::Look& look) {
  return look.segments >= tells_of_loss &&
         static_cast<double>(look.repeated) >= drowned * static_cast<double>(look.segments);
}

bool queue_stands(const LineTurns::Look& look) {
  if (look.rtt <= Duration(0) || look.rtt_least <= Duration(0)) return false;
  return look.rtt - look.rtt_least > queue_least + from_seconds(queue_share * to_seconds(look.rtt_least));
}

}  // namespace

void LineTurns::ask(const VmId& vm, Wish wish, TimePoint now) {
  members_.insert_or_assign(vm, Member{std::move(wish), now, asked_++});
}

void LineTurns::go(const VmId& vm, TimePoint now) { members_.at(vm).goes = now; }

void LineTurns::begin(const VmId& vm, TimePoint now) {
  const auto found = members_.find(vm);
  if (found == members_.end()) return;
  found->second.began = found->second.arrivals.began = found->second.arrivals.since = now;
}

void LineTurns::set_limit(const VmId& vm, BitRate limit) {
  if (const auto found = members_.find(vm); found != members_.end()) found->second.limit = limit;
}

void LineTurns::Arrivals::see(const Look& look, TimePoint now) {
  if (now - since < std::max(arrives_over, look.rtt_least)) return;
  rate = rate_of(look.arrived - std::min(look.arrived, before), now - since);
  average = rate_of(look.arrived, now - began);
  before = look.arrived;
  since = now;
}

void LineTurns::see(const VmId& vm, const Look& look, TimePoint now) {
  const auto found = members_.find(vm);
  if (found == members_.end() || !found->second.began) return;
  found->second.look = look;
  found->second.arrivals.see(look, now);
  // Whoever waits will know it when the next one begins.
  const std::string& host = found->second.wish.to;
  const BitRate together = rate_to(host);
  const bool wide_now = together >= wide, queue = queue_stands(look);
  for (auto& [other, member] : members_) {
    if (member.wish.to != host) continue;
    if (wide_now || queue || queue_overflows(look)) member.full = !wide_now;
    if (member.goes) continue;
    ++member.looks;
    // On a near line what arrives behind a repaired loss is counted over too short a time.
    if (look.rtt_least >= arrives_over) member.best = std::max(member.best, together);
    member.looks_at_queue += queue ? 1 : 0;
  }
}

// Without a queue it is losses that hold streams back, and each one more carries more.
bool LineTurns::takes_few_streams(const VmId& vm, BitRate rate, Duration rtt) const {
  const Member& member = members_.at(vm);
  rate = std::max(rate, member.best);  // a small guest is over before its average says what the line carries
  return static_cast<double>(member.looks_at_queue) > queue_often * static_cast<double>(member.looks) &&
         rate > BitRate(0) && rate < narrow && transfer_time(member.wish.size, rate) > worth_a_session * rtt;
}

bool LineTurns::comes_before(const Member& a, const Member& b) {
  if (a.wish.background != b.wish.background) return b.wish.background;
  if (a.wish.due != b.wish.due) return a.wish.due && (!b.wish.due || *a.wish.due < *b.wish.due);
  if (a.wish.priority != b.wish.priority) return a.wish.priority > b.wish.priority;
  return a.number < b.number;
}

BitRate LineTurns::rate_to(const std::string& host) const {
  BitRate together{0};
  for (const auto& [vm, member] : members_)
    if (member.began && member.wish.to == host) together += member.arrivals.rate;
  return together;
}

bool LineTurns::holds_up(const Member& other, const Member& member, std::optional<BitRate> known, Duration rtt,
                         TimePoint now) const {
  const bool is_at_limit = other.limit > BitRate(0) && other.arrivals.rate >= other.limit * 9 / 10;
  if (is_at_limit && !queue_stands(other.look) && (!known || other.limit <= *known / 2)) return false;
  // A connection that is made while a queue stands knows no shorter way.
  if (other.look.rtt_least > Duration(0)) rtt = std::min(rtt, other.look.rtt_least);
  if (!known && !other.full && !member.full) {
    // A little longer until it shows, by round trips that are smoothed and losses that are noticed late. A wide line is
    // mostly known sooner, by its rate.
    const Duration shows = (round_trips + 1) * rtt + shows_within;
    if (now - member.asked > begins_within + shows + unknown_round_trips * rtt)
      return false;  // once, not for each who goes
    return !other.began || now - *other.began <= shows;
  }
  const Bytes left = other.wish.size - std::min(other.wish.size, other.look.carried);
  if (left > member.wish.size * much_larger) return false;
  const BitRate rate = known.value_or(other.arrivals.average);
  const Duration takes = rate > BitRate(0) ? std::min(transfer_time(other.wish.size, rate), takes_most) : Duration(0);
  return now - *other.goes <= std::max(hold_least, hold_most * takes);
}

bool LineTurns::is_held_up(const Member& member, std::optional<BitRate> known, Duration rtt, TimePoint now) const {
  return std::ranges::any_of(members_, [&](const auto& entry) {
    const Member& other = entry.second;
    return &other != &member && other.goes && other.wish.to == member.wish.to &&
           (!other.wish.background || member.wish.background) && holds_up(other, member, known, rtt, now);
  });
}

bool LineTurns::may_go(const VmId& vm, std::optional<BitRate> known, Duration rtt, TimePoint now) const {
  const Member& member = members_.at(vm);
  if (const BitRate rate = std::max(known.value_or(BitRate(0)), rate_to(member.wish.to)); rate >= wide)
    return std::ranges::none_of(members_, [&](const auto& entry) {
      const Member& other = entry.second;
      return other.wish.to == member.wish.to && other.goes && now - *other.goes < transfer_time(first_burst, rate);
    });
  if (is_held_up(member, known, rtt, now)) return false;
  return std::ranges::none_of(members_, [&](const auto& entry) {
    const Member& other = entry.second;
    return !other.goes && other.wish.to == member.wish.to && comes_before(other, member) &&
           !is_held_up(other, known, rtt, now);
  });
}

}  // namespace dwcp::migration
