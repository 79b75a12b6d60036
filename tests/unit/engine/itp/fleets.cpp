#include "tests/unit/engine/itp/fleets.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace dwcp::itp {
namespace {

Rule random_rule(Random& random, const Fleet& fleet) {
  Rule rule;
  rule.kind = static_cast<Rule::Kind>(random.below(3));
  rule.level = static_cast<Level>(random.below(levels));
  rule.most = random.chance(0.8) ? 1 : 2;
  rule.place = random.chance(0.5) ? "s" + std::to_string(random.below(2)) : "gpu";
  for (Index guest = 0; guest < fleet.guests.size(); ++guest)
    if (random.chance(0.4)) rule.guests.push_back(guest);
  rule.text = "rule " + std::to_string(fleet.rules.size());
  return rule;
}

bool takes_all(const Fleet& fleet, const Where& at) {
  std::vector<std::int64_t> free;
  for (const FleetHost& host : fleet.hosts) free.push_back(static_cast<std::int64_t>(host.free->value));
  for (std::size_t guest = 0; guest < at.size(); ++guest) {
    const FleetGuest& one = fleet.guests[guest];
    free[one.host] += static_cast<std::int64_t>(one.memory.value);
    for (const Index host : at[guest]) {
      free[host] -= static_cast<std::int64_t>(one.memory.value);
      if (host != one.host && (one.vcpus > fleet.hosts[host].processors || !fleet.hosts[host].objection.empty()))
        return false;
    }
  }
  return std::ranges::all_of(free, [](std::int64_t left) { return left >= 0; });
}

}  // namespace

Fleet random_fleet(Random& random, FleetSize most) {
  Fleet fleet;
  const std::size_t hosts = 2 + random.below(most.hosts - 1), guests = 1 + random.below(most.guests);
  for (std::size_t i = 0; i < hosts; ++i) {
    FleetHost host{.name = "h" + std::to_string(i), .site = "s" + std::to_string(random.below(2))};
    host.rack = "r" + std::to_string(random.below(2));
    if (random.chance(0.5)) host.has = {"gpu"};
    if (random.chance(0.1)) host.objection = "is closed";
    host.memory = GiB(64);
    host.free = GiB(random.below(9));
    host.processors = static_cast<unsigned>(2 + random.below(6));
    // By its number: the worlds stay what they are, whether lines are known or not.
    if (hosts % 2 == 0) host.port = BitRate(100'000'000 << i % 4);
    if (guests % 2 == 0) host.uplink = BitRate(50'000'000 << i % 2);
    fleet.hosts.push_back(std::move(host));
  }
  for (std::size_t i = 0; i < guests; ++i) {
    const auto host = static_cast<Index>(random.below(hosts));
    fleet.guests.push_back({.name = "g" + std::to_string(i),
                            .host = host,
                            .memory = GiB(1 + random.below(6)),
                            .vcpus = static_cast<unsigned>(1 + random.below(4)),
                            .may_move = random.chance(0.9)});
  }
  for (std::size_t i = 0; i < most.rules; ++i) {
    fleet.rules.push_back(random_rule(random, fleet));
    if (!broken_rules(fleet, places_of(fleet)).back().empty()) fleet.rules.pop_back();
  }
  return fleet;
}

std::string wrong_with(const Fleet& fleet, const Where& at) {
  if (!takes_all(fleet, at)) return "a host has too little room, or takes nobody";
  const std::vector<std::string> before = broken_rules(fleet, places_of(fleet)), now = broken_rules(fleet, at);
  for (std::size_t rule = 0; rule < now.size(); ++rule)
    if (before[rule].empty() && !now[rule].empty()) return fleet.rules[rule].text + ": " + now[rule];
  return {};
}

std::string wrong_with(const Fleet& fleet, const FleetPlan& plan) {
  Where at = places_of(fleet);
  unsigned wave = 0;
  const auto arrive = [&] {
    for (auto& places : at) places = {places.back()};
  };
  for (std::size_t i = 0; i < plan.moves.size(); ++i) {
    const Move& move = plan.moves[i];
    if (move.wave != wave) {
      arrive();
      if (move.wave != ++wave) return "wave " + std::to_string(move.wave) + " comes out of turn";
    }
    if (!fleet.guests[move.guest].may_move) return fleet.guests[move.guest].name + " cannot move";
    if (at[move.guest] != std::vector{move.from}) return fleet.guests[move.guest].name + " is not there";
    if (move.why.empty()) return "nobody says why";
    at[move.guest].push_back(move.to);
    const bool is_whole = i + 1 == plan.moves.size() || plan.moves[i + 1].wave != wave;
    if (!is_whole) continue;
    if (std::string wrong = wrong_with(fleet, at); !wrong.empty()) return "wave " + std::to_string(wave) + ": " + wrong;
  }
  arrive();
  return wrong_with(fleet, at);
}

bool can_be_emptied(const Fleet& fleet, Index emptied) {
  std::vector<Index> begin;
  for (const FleetGuest& guest : fleet.guests) begin.push_back(guest.host);
  std::set<std::vector<Index>> known{begin};
  std::vector<std::vector<Index>> next{begin};
  const std::size_t guests = fleet.guests.size();
  while (!next.empty()) {
    const std::vector<Index> from = next.back();
    next.pop_back();
    bool empty = true;
    for (std::size_t i = 0; i < guests; ++i) empty = empty && (from[i] != emptied || !fleet.guests[i].may_move);
    if (empty) return true;
    std::vector<Index> to(guests, 0);
    for (bool more = true; more;) {
      bool possible = !known.contains(to);
      for (std::size_t i = 0; i < guests; ++i)
        possible = possible && (to[i] == from[i] || (fleet.guests[i].may_move && to[i] != emptied));
      if (possible) {
        Where during, after;
        for (std::size_t i = 0; i < guests; ++i) {
          during.push_back(from[i] == to[i] ? std::vector{from[i]} : std::vector{from[i], to[i]});
          after.push_back({to[i]});
        }
        if (wrong_with(fleet, during).empty() && wrong_with(fleet, after).empty()) {
          known.insert(to);
          next.push_back(to);
        }
      }
      more = false;
      for (Index& place : to) {
        if (++place < fleet.hosts.size()) {
          more = true;
          break;
        }
        place = 0;
      }
    }
  }
  return false;
}

}  // namespace dwcp::itp
