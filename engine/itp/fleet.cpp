#include "engine/itp/fleet.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace dwcp::itp {
namespace {

std::string domain_name(const FleetHost& host, Level level) {
  const std::string& name = level == Level::host ? host.name : level == Level::rack ? host.rack : host.site;
  if (!name.empty()) return name;
  return level == Level::rack ? "an unknown rack" : "an unknown site";
}

using Where = std::vector<std::vector<Index>>;

std::string too_many_in_one(const Fleet& fleet, const Rule& rule, const Where& at) {
  const std::vector<Index> domain = domains_of(fleet.hosts, rule.level);
  std::map<Index, std::set<Index>> there;
  for (const Index guest : rule.guests)
    for (const Index host : at[guest]) there[domain[host]].insert(guest);
  for (const auto& [where, guests] : there) {
    if (guests.size() <= rule.most) continue;
    std::string names;
    for (const Index guest : guests) names += (names.empty() ? "" : ", ") + fleet.guests[guest].name;
    const auto host = std::ranges::find(domain, where) - domain.begin();
    return names + " are in " + domain_name(fleet.hosts[static_cast<std::size_t>(host)], rule.level);
  }
  return {};
}

std::string apart_from_others(const Fleet& fleet, const Rule& rule, const Where& at) {
  const std::vector<Index> domain = domains_of(fleet.hosts, rule.level);
  std::set<Index> common;
  for (const Index host : at[rule.guests.front()]) common.insert(domain[host]);
  for (const Index guest : rule.guests) {
    std::set<Index> still;
    for (const Index host : at[guest])
      if (common.contains(domain[host])) still.insert(domain[host]);
    if (still.empty())
      return fleet.guests[guest].name + " is in " + domain_name(fleet.hosts[at[guest].front()], rule.level) + ", " +
             fleet.guests[rule.guests.front()].name + " is not";
    common = std::move(still);
  }
  return {};
}

std::string elsewhere(const Fleet& fleet, const Rule& rule, const Where& at) {
  for (const Index guest : rule.guests)
    for (const Index host : at[guest])
      if (!is_at(fleet.hosts[host], rule.place))
        return fleet.guests[guest].name + " is on " + fleet.hosts[host].name + ", which is not " + rule.place;
  return {};
}

}  // namespace

Index Domains::of_next(const FleetHost& host) {
  if (level_ == Level::host) return hosts_++;
  // Lists are long, and neighbours in them often are neighbours.
  const Place place{host.site, level_ == Level::rack ? std::string_view(host.rack) : ""};
  if (known_.empty() || place != last_->first)
    last_ = known_.try_emplace(place, static_cast<Index>(known_.size())).first;
  return last_->second;
}

std::vector<Index> domains_of(const std::vector<FleetHost>& hosts, Level level) {
  std::vector<Index> numbers;
  numbers.reserve(hosts.size());
  Domains domains(level);
  for (const FleetHost& host : hosts) numbers.push_back(domains.of_next(host));
  return numbers;
}

bool is_at(const FleetHost& host, const std::string& place) {
  return host.name == place || host.rack == place || host.site == place ||
         std::ranges::find(host.has, place) != host.has.end();
}

bool joins_site_of_replica(const Fleet& fleet, Index guest, Index host) {
  const FleetGuest& one = fleet.guests[guest];
  if (!one.replica || *one.replica == host) return false;
  const std::string& site = fleet.hosts[*one.replica].site;
  return fleet.hosts[host].site == site && fleet.hosts[one.host].site != site;
}

std::vector<std::string> broken_rules(const Fleet& fleet, const Where& at) {
  std::vector<std::string> broken;
  for (const Rule& rule : fleet.rules) {
    if (rule.guests.empty())
      broken.emplace_back();
    else if (rule.kind == Rule::Kind::apart)
      broken.push_back(too_many_in_one(fleet, rule, at));
    else
      broken.push_back(rule.kind == Rule::Kind::together ? apart_from_others(fleet, rule, at)
                                                         : elsewhere(fleet, rule, at));
  }
  return broken;
}

Where places_of(const Fleet& fleet) {
  Where at;
  for (const FleetGuest& guest : fleet.guests) {
    at.push_back({guest.host});
    if (guest.moving_to) at.back().push_back(*guest.moving_to);
  }
  return at;
}

}  // namespace dwcp::itp
