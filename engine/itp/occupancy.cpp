#include "engine/itp/occupancy.hpp"

#include <utility>

namespace dwcp::itp {

Occupancy::Occupancy(const Fleet& fleet)
    : fleet_(fleet),
      vcpus_(fleet.hosts.size(), 0),
      occupants_(fleet.rules.size()),
      next_(fleet.guests.size(), nowhere) {
  free_.reserve(fleet.hosts.size());
  for (const FleetHost& host : fleet.hosts)
    free_.push_back(host.free ? static_cast<std::int64_t>(std::min(*host.free, host.memory.value_or(*host.free)).value)
                              : 0);
  for (Index rule = 0; rule < fleet.rules.size(); ++rule) {
    const Level level = fleet.rules[rule].level;
    std::vector<Index>& domains = domain_[static_cast<std::size_t>(level)];
    if (domains.empty()) domains = domains_of(fleet.hosts, level);
    for (const Index guest : fleet.rules[rule].guests) guests_rules_.emplace_back(guest, rule);
  }
  std::ranges::sort(guests_rules_);
  at_.reserve(fleet.guests.size());
  for (const FleetGuest& guest : fleet.guests) {
    vcpus_[guest.host] += guest.vcpus;
    if (guest.moving_to) {
      vcpus_[*guest.moving_to] += guest.vcpus;
      next_[at_.size()] = *guest.moving_to;
    }
    at_.push_back(guest.host);
  }
  for (std::size_t i = 0; i < guests_rules_.size(); ++i) {
    const Index guest = guests_rules_[i].first;
    if (i > 0 && guests_rules_[i - 1].first == guest) continue;
    count(guest, at_[guest]);
    if (const auto& to = fleet.guests[guest].moving_to) count(guest, *to);
  }
}

std::span<const std::pair<Index, Index>> Occupancy::rules_of(Index guest) const {
  if (guests_rules_.empty()) return {};
  const auto its = std::ranges::equal_range(guests_rules_, guest, {}, &std::pair<Index, Index>::first);
  return {its.begin(), its.end()};
}

bool Occupancy::is_in(Index guest, Level level, Index where) const {
  return domain(level, at_[guest]) == where || (next_[guest] != nowhere && domain(level, next_[guest]) == where);
}

Obstacle Occupancy::obstacle(Index guest, Index host) const {
  const FleetHost& there = fleet_.hosts[host];
  const FleetGuest& one = fleet_.guests[guest];
  if (!there.objection.empty()) return {Obstacle::Kind::objection};
  if (!there.free || there.memory.value_or(Bytes(0)) == Bytes(0) || there.processors == 0)
    return {Obstacle::Kind::unknown_room};
  if (free_[host] < static_cast<std::int64_t>(one.memory.value)) return {Obstacle::Kind::memory};
  if (there.processors < one.vcpus) return {Obstacle::Kind::processors};
  for (const auto& [of, number] : rules_of(guest)) {
    const Rule& rule = fleet_.rules[number];
    if (rule.kind == Rule::Kind::keep && !is_at(there, rule.place)) return {Obstacle::Kind::rule, number};
    if (rule.kind != Rule::Kind::apart) continue;
    const Index where = domain(rule.level, host);
    const auto there_now = occupants_[number].find(where);
    const unsigned count = there_now == occupants_[number].end() ? 0 : there_now->second;
    if (count >= rule.most && !is_in(guest, rule.level, where)) return {Obstacle::Kind::rule, number};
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

double Occupancy::fullness_of(Index host, std::int64_t memory, std::int64_t vcpus) const {
  const FleetHost& there = fleet_.hosts[host];
  const auto all = static_cast<double>(there.memory->value);
  return std::max((all - static_cast<double>(free_[host] - memory)) / all,
                  static_cast<double>(vcpus_[host] + vcpus) / there.processors);
}

double Occupancy::fullness_with(Index guest, Index host) const {
  const FleetGuest& one = fleet_.guests[guest];
  return fullness_of(host, static_cast<std::int64_t>(one.memory.value), one.vcpus);
}

bool Occupancy::is_crowded_with(Index guest, Index host) const {
  const FleetGuest& one = fleet_.guests[guest];
  const FleetHost& there = fleet_.hosts[host];
  return free(host) < one.memory + *there.memory / 10 || vcpus_[host] + one.vcpus > 4 * there.processors;
}

double Occupancy::fullness_without(Index guest) const {
  const FleetGuest& one = fleet_.guests[guest];
  return fullness_of(at_[guest], -static_cast<std::int64_t>(one.memory.value), -std::int64_t{one.vcpus});
}

}  // namespace dwcp::itp
