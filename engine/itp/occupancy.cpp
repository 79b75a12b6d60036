#include "engine/itp/occupancy.hpp"

#include <utility>

namespace dwcp::itp {

// In one pass: fetching the hosts of a large fleet from memory is most of what placing a guest takes.
void Occupancy::read_hosts(Fixed& fixed) {
  const std::size_t count = fleet_.hosts.size();
  free_.resize(count);
  fixed.sizes.resize(count);
  fixed.sites.resize(count);
  fixed.racks.resize(count);
  Domains sites(Level::site), racks(Level::rack);
  for (std::size_t row = 0; row < count; ++row) {
    const FleetHost& host = fleet_.hosts[row];
    const Bytes memory = host.memory.value_or(Bytes(0));
    const bool known = host.free && memory > Bytes(0) && host.processors > 0;
    const Obstacle::Kind room = known ? Obstacle::Kind::none : Obstacle::Kind::unknown_room;
    fixed.sizes[row] = {static_cast<double>(memory.value), host.processors,
                        host.objection.empty() ? room : Obstacle::Kind::objection};
    if (host.free) free_[row] = static_cast<std::int64_t>(std::min(*host.free, host.memory.value_or(*host.free)).value);
    fixed.racks[row] = racks.of_next(host);
    fixed.sites[row] = row > 0 && fixed.racks[row] == fixed.racks[row - 1] ? fixed.sites[row - 1] : sites.of_next(host);
    fixed.knows_lines = fixed.knows_lines || host.port || host.uplink;
  }
}

Occupancy::Occupancy(const Fleet& fleet)
    : fleet_(fleet),
      vcpus_(fleet.hosts.size(), 0),
      occupants_(fleet.rules.size()),
      at_(fleet.guests.size()),
      next_(fleet.guests.size(), nowhere) {
  const auto fixed = std::make_shared<Fixed>();
  fixed_ = fixed;
  read_hosts(*fixed);
  auto& guests_rules = fixed->guests_rules;
  for (Index rule = 0; rule < fleet.rules.size(); ++rule)
    for (const Index guest : fleet.rules[rule].guests) guests_rules.emplace_back(guest, rule);
  std::ranges::sort(guests_rules);
  for (std::size_t row = 0; row < fleet.guests.size(); ++row) {
    const FleetGuest& guest = fleet.guests[row];
    vcpus_[guest.host] += guest.vcpus;
    if (guest.moving_to) {
      vcpus_[*guest.moving_to] += guest.vcpus;
      next_[row] = *guest.moving_to;
    }
    at_[row] = guest.host;
  }
  for (std::size_t i = 0; i < guests_rules.size(); ++i) {
    const Index guest = guests_rules[i].first;
    if (i > 0 && guests_rules[i - 1].first == guest) continue;
    count(guest, at_[guest]);
    if (const auto& to = fleet.guests[guest].moving_to) count(guest, *to);
  }
}

std::span<const std::pair<Index, Index>> Occupancy::rules_of(Index guest) const {
  const auto its = std::ranges::equal_range(fixed_->guests_rules, guest, {}, &std::pair<Index, Index>::first);
  return {its.begin(), its.end()};
}

bool Occupancy::is_in(Index guest, Level level, Index where) const {
  return domain(level, at_[guest]) == where || (next_[guest] != nowhere && domain(level, next_[guest]) == where);
}

Occupancy::Obstacles::Obstacles(const Occupancy& now, Index guest)
    : now_(now),
      guest_(guest),
      memory_(static_cast<std::int64_t>(now.fleet_.guests[guest].memory.value)),
      vcpus_(now.fleet_.guests[guest].vcpus),
      rules_(now.rules_of(guest)) {
  for (const auto& [of, number] : rules_) {
    const Rule& rule = now.fleet_.rules[number];
    rules_see_ = std::min(rules_see_, rule.kind == Rule::Kind::keep ? Level::host : rule.level);
  }
}

Obstacle Occupancy::Obstacles::ask_rules(Index host) const {
  const Fleet& fleet = now_.fleet_;
  for (const auto& [of, number] : rules_) {
    const Rule& rule = fleet.rules[number];
    if (rule.kind == Rule::Kind::keep && !is_at(fleet.hosts[host], rule.place)) return {Obstacle::Kind::rule, number};
    if (rule.kind != Rule::Kind::apart) continue;
    const Index where = now_.domain(rule.level, host);
    const auto there_now = now_.occupants_[number].find(where);
    const unsigned count = there_now == now_.occupants_[number].end() ? 0 : there_now->second;
    if (count >= rule.most && !now_.is_in(guest_, rule.level, where)) return {Obstacle::Kind::rule, number};
  }
  return {};
}

// Of a guest's two places in one domain only one counts.
void Occupancy::count(Index guest, Index host) {
  for (const auto& [of, number] : rules_of(guest)) {
    const Rule& rule = fleet_.rules[number];
    if (rule.kind != Rule::Kind::apart) continue;
    const Index where = domain(rule.level, host);
    const bool counts_already = host != at_[guest] && domain(rule.level, at_[guest]) == where;
    if (!counts_already) ++occupants_[number][where];
  }
}

void Occupancy::enter(Index guest, Index host) {
  count(guest, host);
  next_[guest] = host;
  free_[host] -= static_cast<std::int64_t>(fleet_.guests[guest].memory.value);
  vcpus_[host] += fleet_.guests[guest].vcpus;
}

void Occupancy::leave(Index guest, Index left, Index kept) {
  for (const auto& [of, number] : rules_of(guest)) {
    const Rule& rule = fleet_.rules[number];
    if (rule.kind == Rule::Kind::apart && domain(rule.level, left) != domain(rule.level, kept))
      --occupants_[number][domain(rule.level, left)];
  }
  free_[left] += static_cast<std::int64_t>(fleet_.guests[guest].memory.value);
  vcpus_[left] -= fleet_.guests[guest].vcpus;
}

void Occupancy::arrive(Index guest) {
  leave(guest, at_[guest], next_[guest]);
  at_[guest] = std::exchange(next_[guest], nowhere);
}

void Occupancy::withdraw(Index guest) {
  leave(guest, next_[guest], at_[guest]);
  next_[guest] = nowhere;
}

bool Occupancy::is_crowded_with(Index guest, Index host) const {
  const FleetGuest& one = fleet_.guests[guest];
  const FleetHost& there = fleet_.hosts[host];
  return free(host) < one.memory + *there.memory / 10 || vcpus_[host] + one.vcpus > 4 * there.processors;
}

}  // namespace dwcp::itp
