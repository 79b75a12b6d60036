#include "engine/itp/placing.hpp"

namespace dwcp::itp {
namespace {

constexpr std::size_t looks_max = 5'000'000;                        // at hosts, for one plan
constexpr std::size_t hosts_cleared_max = 12, moved_aside_max = 6;  // that are tried for one guest, and for a host

bool is_together(const Rule& rule) { return rule.kind == Rule::Kind::together && rule.guests.size() > 1; }

// Guests that rules keep together, directly or by others: each with all of them.
std::unordered_map<Index, std::vector<Index>> units_in(const Fleet& fleet) {
  std::unordered_map<Index, Index> first;  // of its unit, as far as it is known
  const auto root = [&](Index guest) {
    while (first.at(guest) != guest) guest = first.at(guest);
    return guest;
  };
  for (const Rule& rule : fleet.rules) {
    if (!is_together(rule)) continue;
    for (const Index guest : rule.guests) first.try_emplace(guest, guest);
    for (const Index guest : rule.guests) {
      const Index a = root(rule.guests.front()), b = root(guest);
      first[std::max(a, b)] = std::min(a, b);
    }
  }
  std::unordered_map<Index, std::vector<Index>> units;
  for (const auto& [guest, before] : first) units[root(guest)].push_back(guest);
  std::unordered_map<Index, std::vector<Index>> by_guest;
  for (auto& [guest, members] : units) {
    std::ranges::sort(members);
    for (const Index member : members) by_guest[member] = members;
  }
  return by_guest;
}

}  // namespace

Placing::Placing(const Fleet& fleet, Occupancy begin, std::vector<bool> leaving)
    : fleet_(fleet),
      leaving_(std::move(leaving)),
      now_(std::move(begin)),
      traffic_(fleet, leaving_, now_.knows_lines()),
      units_(units_in(fleet)) {}

const std::vector<Index>& Placing::unit_of(Index guest) const {
  static const std::vector<Index> alone;
  const auto found = units_.find(guest);
  return found == units_.end() ? alone : found->second;
}

bool Placing::may_be_at(Index guest, Index host) const {
  return !(leaving_[guest] && host == fleet_.guests[guest].host) &&
         std::ranges::find(reserved_, host) == reserved_.end();
}

bool Placing::is_far(Index guest, Index host) const {
  const std::optional<std::string>& site = fleet_.guests[guest].site;
  if (site) return fleet_.hosts[host].site != *site;
  return now_.domain(Level::site, host) != now_.domain(Level::site, now_.at(guest));
}

Placing::Distance Placing::distance(Index guest, Index host) const {
  const bool far = is_far(guest, host);
  if (fleet_.guests[guest].has_replica_on(host) && !now_.is_crowded_with(guest, host))
    return far ? Distance::far_replica : Distance::near_replica;
  const bool indexed = fleet_.guests[guest].has_index_on(host) && !now_.is_crowded_with(guest, host);
  if (!far) return indexed ? Distance::near_index : Distance::near;
  if (joins_site_of_replica(fleet_, guest, host)) return Distance::site_of_replica;
  return indexed ? Distance::far_index : Distance::far;
}

Placing::Choice Placing::if_in_time(Index guest, Index host) const {
  const bool crowded = traffic_.counts() && now_.is_crowded_with(guest, host);
  return {distance(guest, host), crowded, 0, now_.fullness_with(guest, host), host};
}

Placing::Choice Placing::with_delay(Index guest, Choice choice) const {
  if (!choice.crowded) choice.delay = traffic_.delay(guest, now_.at(guest), choice.host);
  return choice;
}

std::vector<Placing::Choice> Placing::choices(Index guest) const {
  std::vector<Choice> found;
  const Index from = now_.at(guest);
  for (Index host = 0; host < fleet_.hosts.size(); ++host)
    if (host != from && may_be_at(guest, host) && !now_.obstacle(guest, host))
      found.push_back(with_delay(guest, if_in_time(guest, host)));
  std::ranges::sort(found);
  return found;
}

bool Placing::place_alone(Index guest) {
  const Index from = now_.at(guest);
  std::optional<Choice> best, emptiest;
  looks_ += fleet_.hosts.size();
  Occupancy::Obstacles obstacles(now_, guest);
  for (Index host = 0; host < fleet_.hosts.size(); ++host) {
    if (host == from || obstacles.at(host)) continue;
    if (best && best->distance <= Distance::near && !best->crowded && best->delay == 0 &&
        best->fullness <= now_.fullness_with(guest, host) && fleet_.guests[guest].replica != host &&
        !fleet_.guests[guest].has_index_on(host))
      continue;  // most are left out here
    if (!may_be_at(guest, host)) continue;
    Choice one = if_in_time(guest, host);
    if (best && *best < one) continue;
    if (!emptiest || one < *emptiest) emptiest = one;
    one = with_delay(guest, one);
    if (!best || one < *best) best = one;
  }
  if (!best) return false;
  now_.enter(guest, best->host);
  unit_ = {guest};
  arrive(emptiest->fullness < best->fullness);
  return true;
}

// By the rules that keep it with those of its unit that have their places.
bool Placing::suits_the_others(Index guest, Index host, std::size_t placed) const {
  for (const auto& [of, number] : now_.rules_of(guest)) {
    const Rule& rule = fleet_.rules[number];
    if (!is_together(rule)) continue;
    for (std::size_t i = 0; i < placed; ++i)
      if (std::ranges::find(rule.guests, unit_[i]) != rule.guests.end() &&
          now_.domain(rule.level, now_.target(unit_[i])) != now_.domain(rule.level, host))
        return false;
  }
  return true;
}

bool Placing::settle(std::size_t placed, const std::function<bool()>& take) {
  if (placed == unit_.size()) return take();
  if (looks_ > looks_max) return false;
  const Index guest = unit_[placed];
  const bool fixed = !fleet_.guests[guest].may_move;
  const bool may_stay = fixed || (guest != leader_ && !(leaving_[guest] && is_home(guest)));
  if (may_stay && suits_the_others(guest, now_.target(guest), placed) && settle(placed + 1, take)) return true;
  if (fixed) return false;
  looks_ += fleet_.hosts.size();
  for (const Choice& choice : choices(guest)) {
    if (!suits_the_others(guest, choice.host, placed)) continue;
    now_.enter(guest, choice.host);
    if (settle(placed + 1, take)) return true;
    now_.withdraw(guest);
  }
  return false;
}

bool Placing::each_place(Index guest, const std::function<bool()>& take) {
  leader_ = guest;
  unit_ = unit_of(guest);
  if (unit_.empty()) unit_ = {guest};
  // Whoever cannot move says where the others may be; then the guest that is to go.
  std::ranges::stable_sort(unit_, {}, [&](Index one) { return std::pair(fleet_.guests[one].may_move, one != guest); });
  return settle(0, take);
}

bool Placing::place(Index guest, unsigned depth) {
  if (!fleet_.guests[guest].may_move) return false;
  if (unit_of(guest).empty()) {
    if (place_alone(guest)) return true;
  } else if (each_place(guest, [] { return true; })) {
    arrive();
    return true;
  }
  if (depth == 0 || looks_ > looks_max) return false;
  std::vector<std::pair<std::uint64_t, Index>> hosts;  // by what is missing there
  for (Index host = 0; host < fleet_.hosts.size(); ++host) {
    const Obstacle obstacle = now_.obstacle(guest, host);
    const bool may_yield =
        !obstacle || obstacle.kind == Obstacle::Kind::memory ||
        (obstacle.kind == Obstacle::Kind::rule && fleet_.rules[obstacle.rule].kind == Rule::Kind::apart);
    if (host == now_.at(guest) || !may_yield || !may_be_at(guest, host)) continue;
    const Bytes free = now_.free(host), wanted = fleet_.guests[guest].memory;
    hosts.emplace_back(wanted > free ? (wanted - free).value : 0, host);
  }
  std::ranges::sort(hosts);
  if (hosts.size() > hosts_cleared_max) hosts.resize(hosts_cleared_max);
  const std::size_t before = hops_.size();
  waiting_.push_back(guest);
  bool placed = false;
  for (auto host = hosts.begin(); host != hosts.end() && !placed; ++host) {
    placed = make_room(guest, host->second, depth - 1) && place(guest, 0);
    if (!placed) go_back(before);
  }
  waiting_.pop_back();
  return placed;
}

std::size_t Placing::reserve(Level level, Index host) {
  const std::size_t before = reserved_.size();
  if (level == Level::host) reserved_.push_back(host);
  for (Index other = 0; level != Level::host && other < fleet_.hosts.size(); ++other)
    if (now_.domain(level, other) == now_.domain(level, host)) reserved_.push_back(other);
  return before;
}

bool Placing::make_room(Index guest, Index host, unsigned depth) {
  const Obstacle first = now_.obstacle(guest, host);
  const Level level = first.kind == Obstacle::Kind::rule ? fleet_.rules[first.rule].level : Level::host;
  const std::size_t reserved = reserve(level, host);
  bool possible = true;
  for (std::size_t moved = 0; possible && moved < moved_aside_max; ++moved) {
    const Obstacle obstacle = now_.obstacle(guest, host);
    if (!obstacle) break;
    const std::vector<Index> others = in_the_way(guest, host, obstacle);
    possible = std::ranges::any_of(others, [&](Index other) { return place(other, depth); });
  }
  unreserve(reserved);
  return possible && !now_.obstacle(guest, host);
}

// Those first whose going is enough, the smallest of them foremost; then the others, the largest foremost.
std::vector<Index> Placing::in_the_way(Index guest, Index host, Obstacle obstacle) const {
  std::vector<Index> others;
  const auto consider = [&](Index other) {
    const std::vector<Index>& unit = unit_of(guest);
    if (other != guest && fleet_.guests[other].may_move && std::ranges::find(waiting_, other) == waiting_.end() &&
        std::ranges::find(unit, other) == unit.end())
      others.push_back(other);
  };
  if (obstacle.kind == Obstacle::Kind::rule) {
    const Rule& rule = fleet_.rules[obstacle.rule];
    if (rule.kind != Rule::Kind::apart) return others;
    for (const Index other : rule.guests)
      if (now_.domain(rule.level, now_.at(other)) == now_.domain(rule.level, host)) consider(other);
  } else if (obstacle.kind == Obstacle::Kind::memory) {
    for (Index other = 0; other < fleet_.guests.size(); ++other)
      if (now_.at(other) == host) consider(other);
    const Bytes missing = fleet_.guests[guest].memory - std::min(fleet_.guests[guest].memory, now_.free(host));
    std::ranges::stable_sort(others, {}, [&](Index other) {
      const Bytes memory = fleet_.guests[other].memory;
      return memory >= missing ? std::pair(0, memory.value) : std::pair(1, ~memory.value);
    });
  }
  if (others.size() > moved_aside_max) others.resize(moved_aside_max);
  return others;
}

void Placing::arrive(bool is_sooner, bool by_solver) {
  ++number_;
  for (const Index guest : unit_) {
    if (!fleet_.guests[guest].may_move || now_.target(guest) == now_.at(guest)) continue;
    from_.push_back(now_.at(guest));
    hops_.push_back({guest, now_.target(guest), number_, is_sooner, by_solver});
    traffic_.add(guest, now_.at(guest), now_.target(guest));
    now_.arrive(guest);
  }
}

void Placing::go_back(std::size_t hops) {
  for (; hops_.size() > hops; hops_.pop_back(), from_.pop_back()) {
    traffic_.remove(hops_.back().guest, from_.back(), hops_.back().to);
    now_.move(hops_.back().guest, from_.back());
  }
}

void Placing::hop(const std::vector<Index>& guests, Index host) {
  for (const Index guest : guests) now_.enter(guest, host);
  unit_ = guests;
  arrive(false, true);
}

void Placing::put(Index guest, Index host) {
  if (now_.at(guest) != host) now_.move(guest, host);
}

}  // namespace dwcp::itp
