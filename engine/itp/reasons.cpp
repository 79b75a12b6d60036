#include "engine/itp/reasons.hpp"

#include <map>

namespace dwcp::itp {
namespace {

constexpr std::size_t named_max = 3, objections_max = 6;  // hosts

std::string counted(std::size_t count, const std::string& what) {
  return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

void join(std::string& all, const std::string& more) { all += (all.empty() ? "" : "; ") + more; }

// Texts joined by commas; of those beyond `most` only how many they are.
class Listing {
 public:
  explicit Listing(std::size_t most) : most_(most) {}
  // Counts one more; true: there is room to name it.
  bool add() { return count_++ < most_; }
  void name(const std::string& text) { text_ += (text_.empty() ? "" : ", ") + text; }
  void add(const std::string& text) {
    if (add()) name(text);
  }
  std::size_t count() const { return count_; }
  std::string text() const {
    return count_ <= most_ ? text_ : text_ + " and " + std::to_string(count_ - most_) + " more";
  }

 private:
  const std::size_t most_;
  std::size_t count_ = 0;
  std::string text_;
};

std::string objection_of(const FleetHost& host) {
  return host.name + " " + (host.objection.empty() ? "does not report its capacity" : host.objection);
}

// Hosts that a guest cannot go to, by what is in the way: rules first, since that is what people wonder at.
class Against {
 public:
  void add(const Fleet& fleet, const Occupancy& now, Index host, Obstacle obstacle) {
    const FleetHost& there = fleet.hosts[host];
    if (obstacle.kind == Obstacle::Kind::rule) {
      rules_.try_emplace(obstacle.rule, named_max).first->second.add(there.name);
    } else if (obstacle.kind == Obstacle::Kind::memory) {
      if (no_room_.add()) no_room_.name(there.name + " has " + to_string(now.free(host)) + " free");
    } else if (obstacle.kind == Obstacle::Kind::processors) {
      if (no_room_.add()) no_room_.name(there.name + " has " + counted(there.processors, "CPU"));
    } else if (objections_.add()) {
      objections_.name(objection_of(there));
    }
  }
  std::string text(const Fleet& fleet) const {
    std::string all;
    for (const auto& [rule, hosts] : rules_) join(all, "'" + fleet.rules[rule].text + "' rules out " + hosts.text());
    for (const Listing* listing : {&no_room_, &objections_})
      if (listing->count() > 0) join(all, listing->text());
    return all;
  }

 private:
  std::map<Index, Listing> rules_;
  Listing no_room_{named_max}, objections_{named_max};
};

std::string named(const Fleet& fleet, const std::vector<Index>& guests, Index without) {
  Listing names(named_max);
  for (const Index guest : guests)
    if (guest != without) names.add(fleet.guests[guest].name);
  return names.text();
}

}  // namespace

std::string why_there(const Fleet& fleet, const Occupancy& now, Index host) {
  return to_string(now.free(host)) + " of memory free, " + counted(now.vcpus(host), "vCPU") + " on " +
         counted(fleet.hosts[host].processors, "CPU");
}

std::string why_not_elsewhere(const Fleet& fleet, const Occupancy& now, const Hop& hop) {
  const Index guest = hop.guest, host = hop.to;
  const double fullness = now.fullness_with(guest, host);
  Against against;
  Listing slower(named_max);
  std::size_t fuller = 0, farther = 0;
  Occupancy::Obstacles obstacles(now, guest);
  for (Index other = 0; other < fleet.hosts.size(); ++other) {
    if (other == host || other == now.at(guest)) continue;
    if (const Obstacle obstacle = obstacles.at(other))
      against.add(fleet, now, other, obstacle);
    else if (now.domain(Level::site, other) != now.domain(Level::site, host))
      ++farther;
    else if (hop.is_sooner && now.fullness_with(guest, other) < fullness)
      slower.add(fleet.hosts[other].name);
    else
      ++fuller;
  }
  std::string text = against.text(fleet);
  if (slower.count() > 0) join(text, "migrating to " + slower.text() + " would take longer");
  if (fuller > 0 && !hop.by_solver)
    join(text, counted(fuller, "other") + (fleet.guests[guest].has_replica_on(host) ? " would need a full disk copy"
                                           : fleet.guests[guest].has_index_on(host) ? " would need all of its memory"
                                                                                    : " would be at least as loaded"));
  if (farther > 0) join(text, std::to_string(farther) + (farther == 1 ? " is" : " are") + " on another site");
  return text;
}

std::string why_nowhere(const Fleet& fleet, const Occupancy& begin, const Placing& end, Index guest) {
  const FleetGuest& one = fleet.guests[guest];
  // What is missing before anybody has moved is missing for good; else it is the others who take it.
  bool took_others = false;
  for (Index host = 0; host < fleet.hosts.size(); ++host)
    took_others = took_others || (host != one.host && !begin.obstacle(guest, host));
  const Occupancy& now = took_others ? end.now() : begin;

  const FleetHost* roomiest = nullptr;
  Bytes most{0};
  Listing objections(objections_max);
  Against forbidden;
  bool fits = false;
  for (Index host = 0; host < fleet.hosts.size(); ++host) {
    if (host == one.host) continue;
    const FleetHost& there = fleet.hosts[host];
    const Obstacle obstacle = now.obstacle(guest, host);
    fits = fits || !obstacle;
    if (obstacle.kind == Obstacle::Kind::objection || obstacle.kind == Obstacle::Kind::unknown_room) {
      objections.add(objection_of(there));
      continue;
    }
    if (obstacle.kind == Obstacle::Kind::rule) forbidden.add(fleet, now, host, obstacle);
    if (!roomiest || now.free(host) > most) {
      roomiest = &there;
      most = now.free(host);
    }
  }
  if (fleet.hosts.size() < 2) return "no other host is known";
  if (!roomiest) return "no host accepts it: " + objections.text();
  std::string why;
  if (const std::vector<Index>& unit = end.unit_of(guest); fits && !unit.empty())
    why = "it must stay with " + named(fleet, unit, guest) + ", and they do not fit anywhere together";
  else if (const std::string rules = forbidden.text(fleet); !rules.empty())
    why = "rules exclude every host with capacity: " + rules;
  else if (most < one.memory)
    why = "no host has " + to_string(one.memory) + " of memory free; " + roomiest->name + " has the most, " +
          to_string(most) + (took_others ? " after the other migrations" : "");
  else
    why = "no host with enough free memory has " + counted(one.vcpus, "CPU");
  return objections.count() == 0 ? why : why + " (" + objections.text() + ")";
}

}  // namespace dwcp::itp
