#include "engine/itp/plan.hpp"

#include <tuple>

#include "engine/itp/evening.hpp"
#include "engine/itp/every_way.hpp"
#include "engine/itp/reasons.hpp"
#include "engine/itp/waves.hpp"

namespace dwcp::itp {
namespace {

constexpr unsigned depth_max = 2;        // others that go for others
constexpr std::size_t attempts_max = 4;  // with another order of choice

std::vector<bool> marked(const Fleet& fleet, const std::vector<Index>& guests) {
  std::vector<bool> marks(fleet.guests.size(), false);
  for (const Index guest : guests) marks[guest] = true;
  return marks;
}

std::size_t left_at_home(const Fleet& fleet, const std::vector<Index>& leaving, const std::vector<Hop>& hops) {
  std::unordered_map<Index, Index> at;
  for (const Hop& hop : hops) at[hop.guest] = hop.to;
  return static_cast<std::size_t>(std::ranges::count_if(leaving, [&](Index guest) {
    const auto last = at.find(guest);
    return last == at.end() || last->second == fleet.guests[guest].host;
  }));
}

// Who could not be placed chooses first the next time; of the others those with rules, then the largest.
std::vector<Hop> ways_out(const Fleet& fleet, const Occupancy& begin, const std::vector<Index>& leaving) {
  const std::vector<bool> is_leaving = marked(fleet, leaving);
  std::vector<std::tuple<unsigned, unsigned, bool, std::uint64_t, Index>>
      order;  // all of it inverted: the least goes first
  for (const Index guest : leaving)
    order.emplace_back(~fleet.guests[guest].priority, ~0U, begin.rules_of(guest).empty(),
                       ~fleet.guests[guest].memory.value, guest);
  std::vector<Hop> best;
  std::size_t fewest = leaving.size() + 1;
  for (std::size_t attempt = 0; attempt < attempts_max && fewest > 0; ++attempt) {
    std::ranges::sort(order);
    Placing placing(fleet, begin, is_leaving);
    std::size_t left = 0;
    for (auto& [priority, missed, has_no_rules, size, guest] : order) {
      if (!placing.is_home(guest) || placing.place(guest, attempt == 0 ? 0 : depth_max)) continue;
      --missed;
      ++left;
    }
    if (left >= fewest) continue;
    fewest = left;
    best = placing.hops();
  }
  // The exhaustive search ignores priorities, so with any it counts only if it places all guests.
  const bool ranked = std::ranges::any_of(leaving, [&](Index guest) { return fleet.guests[guest].priority > 0; });
  if (fewest > 0)
    if (auto found = try_every_way(fleet, is_leaving);
        found && left_at_home(fleet, leaving, *found) < (ranked ? 1 : fewest))
      best = std::move(*found);
  return best;
}

// `units`: nobody has moved yet.
FleetPlan in_waves(const Fleet& fleet, const std::vector<Hop>& found, const Placing& units) {
  std::vector<Hop> hops = straight(fleet, found, units);
  auto waves = waves_of(units.now(), hops);
  if (!waves) {
    hops = found;
    waves = waves_of(units.now(), hops);  // one after another they can go
  }
  FleetPlan plan;
  Occupancy now = units.now();
  for (unsigned wave = 1; plan.moves.size() < hops.size(); ++wave) {
    const std::size_t first = plan.moves.size();
    for (std::size_t i = 0; i < hops.size(); ++i) {
      const Hop& hop = hops[i];
      if ((*waves)[i] != wave) continue;
      plan.moves.push_back({hop.guest, now.at(hop.guest), hop.to, wave, why_there(fleet, now, hop.to),
                            why_not_elsewhere(fleet, now, hop)});
      if (fleet.guests[hop.guest].has_replica_on(hop.to)) plan.moves.back().why += "; has its replica";
      if (fleet.guests[hop.guest].has_index_on(hop.to)) plan.moves.back().why += "; has an index of its disks";
      if (joins_site_of_replica(fleet, hop.guest, hop.to))
        plan.moves.back().why += "; loses site redundancy, because its replica is in this site";
      now.enter(hop.guest, hop.to);
    }
    for (std::size_t i = first; i < plan.moves.size(); ++i) now.arrive(plan.moves[i].guest);
  }
  // The largest first: none is left over at the end that goes alone, and leaves most of its host's line unused.
  std::ranges::sort(plan.moves, {}, [&](const Move& move) {
    return std::tuple(move.wave, ~fleet.guests[move.guest].priority, ~fleet.guests[move.guest].memory.value,
                      move.guest);
  });
  return plan;
}

FleetPlan plan_for(const Fleet& fleet, const std::vector<Index>& leaving) {
  const Occupancy begin(fleet);
  const std::vector<Hop> hops = ways_out(fleet, begin, leaving);
  const std::vector<bool> is_leaving = marked(fleet, leaving);
  Placing end(fleet, begin, is_leaving);
  FleetPlan plan = in_waves(fleet, hops, end);
  for (Move& move : plan.moves) {
    if (is_leaving[move.guest]) continue;
    const std::vector<Index>& unit = end.unit_of(move.guest);
    const auto with = std::ranges::find_if(unit, [&](Index other) { return is_leaving[other]; });
    move.why += with == unit.end() ? "; frees capacity for other guests"
                                   : "; migrates together with " + fleet.guests[*with].name;
  }
  for (const Hop& hop : hops) end.put(hop.guest, hop.to);
  for (const Index guest : leaving)
    if (end.is_home(guest)) plan.stay.push_back({guest, why_nowhere(fleet, begin, end, guest)});
  return plan;
}

FleetPlan cluster_plan(const Fleet& fleet, const std::vector<Hop>& hops, bool consolidates) {
  const Placing units(fleet, Occupancy(fleet), std::vector<bool>(fleet.guests.size(), false));
  FleetPlan plan = in_waves(fleet, hops, units);
  const std::vector<std::string> broken = broken_rules(fleet, places_of(fleet));
  const std::vector<bool> used = hosts_in_use(fleet, plan);
  for (Move& move : plan.moves) {
    const auto rules = units.now().rules_of(move.guest);
    const auto mended = std::ranges::find_if(rules, [&](const auto& its) { return !broken[its.second].empty(); });
    if (mended != rules.end())
      move.why += "; '" + fleet.rules[mended->second].text + "' is violated";
    else
      move.why +=
          (consolidates && !used[move.from] ? "; frees " : "; lowers the load of ") + fleet.hosts[move.from].name;
  }
  return plan;
}

}  // namespace

FleetPlan place(const Fleet& fleet, Index guest) { return plan_for(fleet, {guest}); }

FleetPlan empty(Fleet fleet, const std::vector<Index>& hosts) {
  std::vector<bool> emptied(fleet.hosts.size(), false);
  for (const Index host : hosts) {
    emptied[host] = true;
    fleet.hosts[host].objection = "is being evacuated";
  }
  std::vector<Index> leaving;
  for (Index guest = 0; guest < fleet.guests.size(); ++guest)
    if (emptied[fleet.guests[guest].host] && fleet.guests[guest].may_move) leaving.push_back(guest);
  return plan_for(fleet, leaving);
}

FleetPlan rebalance(const Fleet& fleet) { return cluster_plan(fleet, evened_out(fleet), false); }

FleetPlan consolidate(const Fleet& fleet) { return cluster_plan(fleet, consolidated(fleet), true); }

std::vector<bool> hosts_in_use(const Fleet& fleet, const FleetPlan& plan) {
  Places places;
  for (const FleetGuest& guest : fleet.guests) places.push_back(guest.moving_to.value_or(guest.host));
  for (const Move& move : plan.moves) places[move.guest] = move.to;
  std::vector<bool> used(fleet.hosts.size(), false);
  for (const Index host : places) used[host] = true;
  return used;
}

bool takes(const Fleet& fleet, Index guest, Index host) {
  const Occupancy now(fleet);
  if (now.obstacle(guest, host)) return false;
  return std::ranges::all_of(now.rules_of(guest), [&](const auto& its) {
    const Rule& rule = fleet.rules[its.second];
    return rule.kind != Rule::Kind::together || std::ranges::all_of(rule.guests, [&](Index other) {
             return other == guest || now.domain(rule.level, now.target(other)) == now.domain(rule.level, host);
           });
  });
}

}  // namespace dwcp::itp
