// Where each guest's data has been, checked against the `keep` rules that were in force at the time.
#include "engine/evidence/evidence.hpp"
#include "engine/itp/rule_words.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::evidence {
namespace {

using history::Interval;
using history::Observation;
using history::Observations;

struct Location {
  std::string guest, uuid, what, host, site = {}, rack = {};
  std::vector<std::string> labels = {};
  bool known = false;  // its site, rack and labels
  friend auto operator<=>(const Location&, const Location&) = default;
};
using Stays = std::map<Location, std::vector<Interval>>;

struct ResidencyRule {
  itp::RuleWords words;
  std::vector<Interval> in_force;
};

// `place` has the details of the kind "host", or is null.
Location located(Location location, const Observation* place) {
  if (!place) return location;
  location.site = place->text("site");
  location.rack = place->text("rack");
  for (const auto& [key, label] : place->details)
    if (key.starts_with("has:")) location.labels.push_back(label);
  location.known = true;
  return location;
}

// Samples miss a short visit, and a destination that records nothing.
void add_unsampled_visits(const Observations& all, Interval period, Stays& stays) {
  for (const auto& [id, steps] : all.of("migration")) {
    if (steps.empty() || steps.back().details.contains("no_data")) continue;
    const std::string uuid = steps.front().text("uuid"), host = steps.front().text("to");
    const Interval when{steps.front().when.from, steps.back().when.to};
    const bool sampled = std::ranges::any_of(all.of("guest", uuid), [&](const Observation& seen) {
      return seen.observer == host &&
             seen.when.touches({when.from, std::min(period.to, when.to + 2 * history::sample_interval)});
    });
    if (sampled || !when.touches(period)) continue;
    stays[located({steps.front().text("name"), uuid, "guest", host}, all.latest("host", host, when.to))].push_back(
        when.within(period));
  }
}

Stays stays_in(const Observations& all, Interval period) {
  Stays stays;
  const history::Details kinds{{"guest", "guest"}, {"replica", "replica"}, {"preserved", "preserved copy"}};
  for (const auto& [kind, what] : kinds)
    for (const auto& [uuid, list] : all.of(kind))
      for (const Observation& seen : list) {
        if (!seen.when.touches(period)) continue;
        const Observation* place = all.latest("host", seen.observer, seen.when.from);
        stays[located({seen.text("name"), uuid, what, seen.observer}, place)].push_back(seen.when.within(period));
      }
  for (const auto& [uuid, list] : all.of("archive"))
    for (const Observation& seen : list) {
      const Location bucket =
          located({seen.text("name"), uuid, "archive", seen.text("url")}, seen.state == "stored" ? &seen : nullptr);
      if (seen.when.touches(period)) stays[bucket].push_back(seen.when.within(period));
    }
  add_unsampled_visits(all, period, stays);
  return stays;
}

std::vector<ResidencyRule> rules_in_force(const Observations& all, Interval period, Item& item) {
  std::vector<ResidencyRule> rules;
  for (const auto& [text, sightings] : all.of("rule")) {
    std::vector<Interval> times;
    for (const Observation& seen : sightings)
      if (seen.when.touches(period)) times.push_back(seen.when.within(period));
    if (times.empty()) continue;
    rules.push_back({itp::parse_rule(text), joined(times)});
    for (const Interval when : rules.back().in_force)
      item.records["rules"].push_back(
          {{"rule", text}, {"from", node::to_text(when.from)}, {"to", node::to_text(when.to)}});
  }
  return rules;
}

std::string check_stay(const Location& at, Interval stay, const std::vector<ResidencyRule>& rules, Item& item) {
  const itp::FleetHost host{at.host, at.site, at.rack, at.labels};
  const std::string subject = (at.what == "guest" ? "Guest " : "The " + at.what + " of ") + at.guest;
  bool applies = false, allowed = true;
  for (const auto& [words, in_force] : rules)
    for (const Interval when : in_force) {
      if (!when.touches(stay) || !words.means(at.guest, at.uuid)) continue;
      applies = true;
      if (itp::is_at(host, words.rule.place)) continue;
      allowed = false;
      const std::string text = subject + " was on " + at.host + " " + interval_text(when.within(stay));
      if (at.known)
        item.findings.push_back(text + ", against the rule '" + words.rule.text + "'");
      else
        item.gaps.push_back(text + ", whose location is not recorded");
    }
  if (allowed) return applies ? "allowed" : "no rule";
  return at.known ? "breach" : "unknown";
}

}  // namespace

Item assess_residency(const Observations& observations, const Sources& sources) {
  Item item{"residency",
            "Data residency",
            "Where each guest and replica has been, against the rules in force at the time.",
            {"SOC 2 CC6.7", "GDPR Art. 44", "HIPAA 164.310(d)(2)(iii)"}};
  const std::vector<ResidencyRule> rules = rules_in_force(observations, sources.query.period, item);
  for (const auto& [at, times] : stays_in(observations, sources.query.period))
    for (const Interval stay : joined(times))
      item.records["locations"].push_back({{"guest", at.guest},
                                           {"uuid", at.uuid},
                                           {"what", at.what},
                                           {"host", at.host},
                                           {"site", at.site},
                                           {"from", node::to_text(stay.from)},
                                           {"to", node::to_text(stay.to)},
                                           {"result", check_stay(at, stay, rules, item)}});
  if (rules.empty()) item.gaps.emplace_back("No residency rule ('keep GUESTS in PLACE') was in force");
  item.gaps.emplace_back(
      "Locations are those that operators configured. Shared storage, caches, stopped archives, and disk images that "
      "a migration left behind are not tracked");
  return item;
}

}  // namespace dwcp::evidence
