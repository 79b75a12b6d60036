#include "engine/node/forecasts/admission.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::node {
namespace {

using Ends = pba::MigrationForecast::Ends;
using pba::MigrationForecast;

constexpr unsigned throttle_most = 99;
// The guest is stopped when the downtime that is allowed is predicted to hold, and so near it does.
constexpr double downtime_near = 1.5;
constexpr double downtime_step = 1.3;  // from one that is tried to the next
constexpr Duration downtime_longest = std::chrono::minutes(10);
constexpr std::size_t remedies_max = 4;

// The least downtime with which it fits; none: with no other.
std::optional<Remedy> longer_downtime(const Order& order, const Foretold& said, const Ask& ask) {
  for (Duration tried = said.downtime_max; tried < downtime_longest;) {
    const Typed next = typed(from_seconds(std::max(to_seconds(tried), 0.05) * downtime_step));
    tried = next.time;
    Order other = order;
    other.downtime_max = tried;
    const auto forecast = ask(other);
    if (forecast && fits(*forecast, said.time_max, tried) == Fits::yes)
      return Remedy{"--max-downtime " + next.text, Fits::yes, *forecast};
  }
  return {};
}

std::vector<Remedy> remedies_for(const Order& order, const migration::Policy& policy, const Foretold& said,
                                 const Ask& ask) {
  std::vector<Remedy> all;
  const auto with = [&](std::string option, const Order& other, const std::optional<Duration>& time_max) {
    const auto forecast = ask(other);
    if (!forecast) return;
    const Fits then = fits(*forecast, time_max, said.downtime_max);
    if (then < *said.fits) all.push_back({std::move(option), then, *forecast});
  };
  if (order.movement != migration::Movement::post_copy) {
    Order other = order;
    other.movement = migration::Movement::post_copy;
    with("--post-copy", other, said.time_max);
  }
  if (policy.throttle_max < throttle_most) {
    Order other = order;
    other.throttle_max = throttle_most;
    with("--throttle-max " + std::to_string(throttle_most), other, said.time_max);
  }
  if (auto longer = longer_downtime(order, said, ask)) all.push_back(std::move(*longer));
  if (said.time_max && said.said->ends != Ends::no) {
    const Typed enough = typed(said.said->total_time.most);
    with((policy.within > Duration(0) ? "--within " : "--timeout ") + enough.text, order, enough.time);
  }
  std::ranges::stable_sort(all, {}, &Remedy::fits);
  if (all.size() > remedies_max) all.resize(remedies_max);
  return all;
}

std::string course_text(const MigrationForecast& said) {
  if (said.ends == Ends::no) return "it does not converge: the guest's dirty rate exceeds the path's throughput";
  const std::string sure = said.ends == Ends::perhaps ? "it may not converge; if it does, it takes " : "it takes ";
  return sure + spread(said.total_time) + ", with a downtime of " + spread(said.downtime);
}

std::string limits_text(const Foretold& said) {
  std::string text;
  if (said.time_max) text = "; the time limit is " + to_string(*said.time_max);
  if (*said.fits == Fits::yes) return said.time_max ? text + ", which is enough" : text;
  if (said.time_max) text += *said.fits == Fits::no ? ", which is too short" : ", which may be too short";
  if (said.remedies.empty()) return text + "; no option meets the limits";
  text += *said.fits == Fits::no ? ". It would meet the limits with " : ". It would reliably meet the limits with ";
  for (std::size_t i = 0; i < said.remedies.size(); ++i) {
    const Remedy& one = said.remedies[i];
    if (i > 0) text += i + 1 == said.remedies.size() ? ", or " : ", ";
    text += one.option + " (" + (one.fits == Fits::perhaps ? "perhaps; " : "") + to_string(one.said.total_time.likely) +
            ", downtime " + to_string(one.said.downtime.likely) + ")";
  }
  return text;
}

std::string sentence_of(const Foretold& said) {
  if (said.said) return course_text(*said.said) + limits_text(said);
  std::string text = "not known: ";
  for (const std::string& one : said.unknown) text += (&one == &said.unknown.front() ? "" : "; ") + one;
  return text;
}

}  // namespace

Typed typed(Duration time) {
  using namespace std::chrono_literals;
  struct Unit {
    Duration one, until;
    const char* name;
  };
  for (const Unit& unit : {Unit{1ms, 10s, "ms"}, Unit{1s, 10min, "s"}, Unit{1min, Duration::max(), "min"}}) {
    if (time >= unit.until) continue;
    double count = std::ceil(static_cast<double>(time.count()) / static_cast<double>(unit.one.count()));
    const double step = std::pow(10, std::max(0.0, std::floor(std::log10(std::max(count, 1.0))) - 1));
    count = std::ceil(count / step) * step;
    const auto whole = static_cast<std::int64_t>(count);
    return {unit.one * whole, std::to_string(whole) + unit.name};
  }
  return {time, to_string(time)};
}

std::string spread(const pba::Range<Duration>& range) {
  return to_string(range.likely) + " (" + to_string(range.least) + " to " + to_string(range.most) + ")";
}

pba::MovingTerms terms_without_time(const migration::Policy& policy, const migration::Policy& usual) {
  migration::Policy free = policy;
  if (policy.on_timeout == migration::OnTimeout::cancel) {
    free.timeout = Duration(0);
    free.when_not_converging = usual.when_not_converging;
  }
  return terms_of(free);
}

Fits fits(const MigrationForecast& said, const std::optional<Duration>& time_max, Duration downtime_max) {
  if (said.ends == Ends::no) return Fits::no;
  if (time_max && said.total_time.least > *time_max) return Fits::no;
  const bool is_over = to_seconds(said.downtime.likely) > downtime_near * to_seconds(downtime_max);
  if (is_over && said.downtime.least > downtime_max) return Fits::no;
  const bool is_sure = said.ends == Ends::yes && !is_over && (!time_max || said.total_time.most <= *time_max);
  return is_sure ? Fits::yes : Fits::perhaps;
}

Said beside_others(Said together, const Said& apart, unsigned others) {
  using Ends = pba::MigrationForecast::Ends;
  if (others == 0 || !together || !apart || apart->ends == Ends::no) return together;
  const bool is_for_a_while = together->ends == Ends::no;  // that the path is too slow for it
  if (is_for_a_while) together = apart;
  if (is_for_a_while) together->ends = Ends::perhaps;
  const std::int64_t turns = others + std::int64_t{1};
  const auto bound = [&](Duration& its, Duration turn) {
    const Duration all = turn > Duration::max() / turns ? Duration::max() : turn * turns;
    its = is_for_a_while ? all : std::min(its, all);
  };
  bound(together->total_time.likely, apart->total_time.likely);
  bound(together->total_time.most, apart->total_time.most);
  together->total_time.least = std::min(together->total_time.least, together->total_time.likely);
  return together;
}

migration::Report as_one(migration::Report report, double others) {
  for (Bytes* bytes : {&report.bytes_guest, &report.bytes_wire, &report.bytes_resent, &report.bytes_acknowledged})
    *bytes = Bytes(static_cast<std::uint64_t>(static_cast<double>(bytes->value) * (1 + others)));
  return report;
}

void judge(Foretold& said, const Order& order, const migration::Policy& policy, const Ask& ask) {
  said.downtime_max = policy.downtime_max;
  if (policy.timeout > Duration(0)) said.time_max = policy.timeout;
  if (policy.within > Duration(0)) said.time_max = policy.within;
  said.said = ask(order);
  if (said.said) {
    said.fits = fits(*said.said, said.time_max, said.downtime_max);
    if (*said.fits != Fits::yes) said.remedies = remedies_for(order, policy, said, ask);
  }
  said.text = sentence_of(said);
}

}  // namespace dwcp::node
