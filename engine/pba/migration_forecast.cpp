#include "engine/pba/migration_forecast.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "engine/pba/course.hpp"
#include "engine/pba/usual_memory.hpp"

namespace dwcp::pba {
namespace {

// How far the course itself is off where all is known, as a factor: found by simulated migrations.
constexpr double time_less = 1.12, time_more = 1.2, downtime_less = 1.4, downtime_more = 2.6, wire_off = 1.1;
constexpr double given_up_off = 3;  // when it is seen that there is no end
// What is known of a guest is of another time: as factors, too.
constexpr double writes_off = 1.3, shrinks_off = 1.1;
constexpr Shrinks usual = usual_shrinks;
constexpr double usual_off = usual_shrinks_off, usual_blank = 0.3;
// CUBIC and BBR both leave something of a path that loses; so much is seen of it at a percent.
constexpr double loss_most = 0.5;

// Pass-through streams are compressed in pieces, with the strongest codec that the cores sustain at the path's rate.
// What a weaker codec adds to the size, for each Gbit/s per core; and the factor by which that load may be off.
constexpr double pieces_off = 1.03, weaker_per_gigabit = 0.15, codec_load_off = 3;
constexpr unsigned cores_unknown = 2;
// Migrations beside this one start and end, and take their share of links and cores with them.
constexpr double others_off = 1.5;
// On such a path, a short queue does not keep the guest from stopping as soon as the rest fits.
constexpr BitRate stops_early_from(900'000'000);
constexpr double setup_off = 1.6;
constexpr double ramp_off = 1.5;  // BBR grows faster than CUBIC, and a loss ends the growth of either

constexpr double shrinks_least = 0.01;
constexpr Bytes again_least = MiB(1);
constexpr double faster = 3;  // than what is known at least
constexpr double seconds_most = 1e9, bytes_most = 1e18;

double seconds_of(Duration d) { return to_seconds(d); }

// Each way in which it may be off counts by itself: as factors they add up by their squares.
class Spread {
 public:
  Spread(double less, double more) { add(less, more); }
  void add(double down, double up) {
    down_ += std::pow(std::log(std::max(down, 1.0)), 2);
    up_ += std::pow(std::log(std::max(up, 1.0)), 2);
  }
  double down() const { return std::exp(std::sqrt(down_)); }
  double up() const { return std::exp(std::sqrt(up_)); }

 private:
  double down_ = 0, up_ = 0;
};

struct Spreads {
  Spread time{time_less, time_more}, downtime{downtime_less, downtime_more}, wire{wire_off, wire_off};
  unsigned ends = 0, courses = 0;

  void take(const Course& likely, const Course& other) {
    ++courses;
    ends += other.ends;
    const auto add = [](Spread& spread, double usual_value, double value) {
      if (usual_value > 0 && value > 0) spread.add(usual_value / value, value / usual_value);
    };
    add(time, likely.total_time, other.total_time);
    add(downtime, likely.downtime, other.downtime);
    add(wire, likely.wire, other.wire);
  }
};

// Of streams that no engine encodes: zeros are left out, and no page is told by its former version.
Shrinks in_pipes(const MovingGuest& guest, double gigabits_per_core) {
  const Shrinks encoded = guest.shrinks.value_or(usual);
  const double content = std::max(1 - guest.blank.value_or(usual_blank), encoded.first);
  const double first = std::min(content, encoded.first * (pieces_off + weaker_per_gigabit * gigabits_per_core));
  return {first, std::max(encoded.again, first / std::max(content, shrinks_least))};
}

// A path that was never full counts as much faster, so a few cores do not compress for it.
double codec_load(const MovingPath& path) {
  constexpr double unlimited_gigabits = 100;
  const unsigned cores = path.cores > 0 ? path.cores : cores_unknown;
  const bool is_unlimited = path.rate_is_least && cores <= cores_unknown && path.rate.p50 >= stops_early_from;
  return (is_unlimited ? unlimited_gigabits : static_cast<double>(path.rate.p50.value) / 1e9) * (1 + path.others) /
         cores;
}

Range<Duration> durations(double likely, const Spread& spread) {
  const auto time = [](double seconds) { return from_seconds(std::min(seconds, seconds_most)); };
  return {time(likely / spread.down()), time(likely), time(likely * spread.up())};
}

Range<Bytes> sizes(double likely, const Spread& spread) {
  const auto whole = [](double bytes) { return Bytes(static_cast<std::uint64_t>(std::min(bytes, bytes_most))); };
  return {whole(likely / spread.down()), whole(likely), whole(likely * spread.up())};
}

// The speed of the hosts' storage is not measured. Bytes per second, and the factor by which that may be off.
constexpr double compare_rate = 250e6, compare_rate_off = 4;

double compare_time(const MovingGuest& guest, const MovingPath& path, double rate) {
  constexpr double window = 32 << 20;  // bytes per round trip
  return static_cast<double>(guest.disks_compared.value) * std::max(1 / rate, to_seconds(path.rtt) / window);
}

}  // namespace

std::optional<Shrinks> shrinks_of(Bytes first_read, Bytes first_sent, Bytes again_read, Bytes again_sent) {
  if (first_read == Bytes(0)) return {};
  const auto ratio = [](Bytes sent, Bytes read) {
    return std::clamp(static_cast<double>(sent.value) / static_cast<double>(read.value), shrinks_least, 1.0);
  };
  const double first = ratio(first_sent, first_read);
  // A few pages say nothing of the others.
  return Shrinks{first, again_read < again_least ? first : ratio(again_sent, again_read)};
}

std::string_view name_of(MigrationForecast::Ends ends) {
  if (ends == MigrationForecast::Ends::yes) return "yes";
  return ends == MigrationForecast::Ends::no ? "no" : "perhaps";
}

std::optional<MigrationForecast> forecast(const MovingGuest& guest, const MovingPath& path, const MovingTerms& terms) {
  const auto carries = [&](BitRate rate) {
    return std::max(1.0, static_cast<double>(rate.value) / 8 * (1 - std::min(loss_most, path.loss)));
  };
  if (path.rate.p50 == BitRate(0)) return {};
  const auto memory = static_cast<double>(guest.memory.value);
  const bool is_encoded = terms.by == MovingBy::pre_copy;
  const Known known{
      .bytes_per_second = carries(path.rate.p50),
      .rtt = seconds_of(path.rtt),
      .switchover = seconds_of(path.switchover),
      .decision = seconds_of(path.decision),
      .memory = memory,
      .disks = static_cast<double>(guest.disks.value),
      .working_set =
          guest.working_set > Bytes(0) ? std::min(memory, static_cast<double>(guest.working_set.value)) : memory,
      .writes = static_cast<double>(guest.writes.value) / 8,
      .at_once =
          guest.writes_at_once > BitRate(0) && guest.writes > BitRate(0)
              ? std::max(1.0, static_cast<double>(guest.writes_at_once.value) / static_cast<double>(guest.writes.value))
              : 0,
      .setup = seconds_of(path.setup),
      .shrinks = is_encoded ? guest.shrinks.value_or(usual) : in_pipes(guest, codec_load(path)),
      .processed = static_cast<double>(path.processed.likely.value) / 8,
      .comparing = compare_time(guest, path, compare_rate)};
  const Course likely = course_of(known, terms);

  Spreads spreads;
  if (!likely.ends) spreads.time = spreads.wire = Spread(given_up_off, given_up_off);
  const auto also = [&](auto change) {
    Known other = known;
    change(other);
    spreads.take(likely, course_of(other, terms));
  };
  if (known.comparing > 0)
    for (const double rate : {compare_rate / compare_rate_off, compare_rate * compare_rate_off})
      also([&](Known& k) { k.comparing = compare_time(guest, path, rate); });
  also([&](Known& k) { k.bytes_per_second = carries(path.rate.p5); });
  also([&](Known& k) { k.bytes_per_second = carries(path.rate.p95) * (path.rate_is_least ? faster : 1); });
  for (const BitRate rate : {path.processed.least, path.processed.most})
    if (rate > BitRate(0)) also([&](Known& k) { k.processed = static_cast<double>(rate.value) / 8; });
  const double shrinks_by = !guest.shrinks ? usual_off : std::max(guest.shrinks_off, shrinks_off);
  for (const double by : {1 / shrinks_by, shrinks_by}) {
    also([&](Known& k) { k.shrinks = {std::min(1.0, k.shrinks.first * by), std::min(1.0, k.shrinks.again * by)}; });
  }
  if (guest.again_off > shrinks_by)
    for (const double by : {1 / guest.again_off, guest.again_off})
      also([&](Known& k) { k.shrinks.again = std::min(1.0, k.shrinks.again * by); });
  if (!is_encoded)
    for (const double by : {1 / codec_load_off, codec_load_off})
      also([&](Known& k) { k.shrinks = in_pipes(guest, codec_load(path) * by); });
  for (const double by : {1 / ramp_off, ramp_off}) also([&](Known& k) { k.ramp = by; });
  if (path.others > 0)
    for (const double by : {1 / others_off, others_off}) also([&](Known& k) { k.bytes_per_second *= by; });
  if (path.setup > Duration(0))
    for (const double by : {1 / setup_off, setup_off}) also([&](Known& k) { k.setup *= by; });
  const auto bytes = [](BitRate rate) { return static_cast<double>(rate.value) / 8; };
  also([&](Known& k) {
    k.writes = guest.writes_most > BitRate(0) ? std::min(bytes(guest.writes_least), k.writes) : k.writes / writes_off;
  });
  also([&](Known& k) { k.writes = std::max(bytes(guest.writes_most), k.writes * writes_off); });

  Range<Duration> downtime = durations(likely.downtime, spreads.downtime);
  if (path.rate.p95 >= stops_early_from && terms.by != MovingBy::post_copy && (!is_encoded || path.others > 0)) {
    downtime.most = std::max(downtime.most, from_seconds(likely.downtime_early));
    if (!is_encoded)
      downtime.likely = from_seconds(std::sqrt(likely.downtime * std::max(likely.downtime, likely.downtime_early)));
  }

  using Ends = MigrationForecast::Ends;
  const bool sure = spreads.ends == (likely.ends ? spreads.courses : 0);
  return MigrationForecast{.ends = !sure         ? Ends::perhaps
                                   : likely.ends ? Ends::yes
                                                 : Ends::no,
                           .total_time = durations(likely.total_time, spreads.time),
                           .downtime = downtime,
                           .wire = sizes(likely.wire, spreads.wire),
                           .throttle_percent = static_cast<unsigned>(std::lround(100 * likely.throttle)),
                           .over_downtime = likely.downtime > seconds_of(terms.downtime_max)};
}

}  // namespace dwcp::pba
