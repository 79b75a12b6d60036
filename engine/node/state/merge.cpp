#include "engine/node/state/merge.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "engine/node/state/edge_label.hpp"
#include "engine/node/state/inventory.hpp"

namespace dwcp::node {
namespace {

struct Claim {
  const ClusterGuest* guest;
  const HostPart* by;
};

// Of two hosts that list one guest: where it is plainly that host's, and runs, and was heard of last.
bool is_better(const Claim& a, const Claim& b) {
  const auto rank = [](const Claim& claim) {
    return std::tuple(claim.guest->duplicates.empty(), claim.guest->state != Running::off, claim.guest->note.empty(),
                      claim.guest->state == Running::running, claim.by->presence == Presence::alive, claim.by->heard);
  };
  return rank(a) > rank(b);
}

ClusterHost host_of(const HostPart& part) {
  ClusterHost host{.name = part.host, .recorded_place = part.recorded_place};
  if (part.said)
    if (const auto own = std::ranges::find(*part.said->hosts, part.host, &ClusterHost::name);
        own != part.said->hosts->end())
      host = *own;
  if (!part.caught.empty() && host.figures) host.figures->takes_guests = false;
  if (host.text.empty()) host.text = part.caught;
  if (part.presence == Presence::alive) {
    // What did not change since was not said again.
    if (host.known && host.figures && part.heard > *host.known) {
      host.figures->uptime += part.heard - *host.known;
      host.known = part.heard;
    }
    return host;
  }
  host.presence = part.presence;
  host.text = part.text;
  return host;
}

const ClusterMigration* last_migration(const std::string& uuid, const std::vector<HostPart>& parts) {
  const ClusterMigration* last = nullptr;
  for (const HostPart& part : parts) {
    if (!part.said) continue;
    const auto own = std::ranges::find(*part.said->migrations, uuid, &ClusterMigration::uuid);  // the newest first
    if (own != part.said->migrations->end() && (!last || own->asked_at > last->asked_at)) last = &*own;
  }
  return last;
}

}  // namespace

void Merger::note_completed(const std::vector<HostPart>& parts) {
  std::map<std::string, TimePoint> now;
  for (const HostPart& part : parts) {
    if (!part.said) continue;
    for (const ClusterMigration& migration : *part.said->migrations) {
      if (migration.outcome != "completed") continue;
      const auto known = completed_.find(migration.id);
      now[migration.id] = known == completed_.end() ? part.heard : known->second;
    }
  }
  completed_ = std::move(now);
}

// Where its last migration brought the guest, when that host was not asked since.
const HostPart* Merger::new_home(const ClusterMigration* last, const std::vector<HostPart>& parts) const {
  if (!last || last->outcome != "completed") return nullptr;
  const auto home = std::ranges::find(parts, last->to, &HostPart::host);
  return home != parts.end() && home->said && home->asked <= completed_.at(last->id) ? &*home : nullptr;
}

std::vector<ClusterGuest> Merger::guests_of(const std::vector<HostPart>& parts) {
  std::map<std::string_view, Claim> claims;
  for (const HostPart& part : parts) {
    if (!part.said) continue;
    for (const ClusterGuest& guest : *part.said->guests) {
      const Claim claim{&guest, &part};
      const auto [at, is_first] = claims.try_emplace(guest.uuid, claim);
      if (!is_first && is_better(claim, at->second)) at->second = claim;
    }
  }
  std::vector<ClusterGuest> guests;
  for (const auto& [uuid, claim] : claims) guests.push_back(*claim.guest);
  for (const ClusterGuest& guest : *last_.guests) {
    if (claims.contains(guest.uuid)) continue;
    const ClusterMigration* last = last_migration(guest.uuid, parts);
    if (last && last->state == JobState::running && last->from == guest.host) {
      guests.push_back(guest);  // the source has let it go, and has yet to say so
      continue;
    }
    const HostPart* home = new_home(last, parts);
    if (!home) continue;
    // The guest may have left that host again. An edge host cannot be asked.
    if (home->presence == Presence::alive && !is_edge(host_of(*home))) in_conflict_.insert(home->host);
    guests.push_back(guest);
    guests.back().host = home->host;
    guests.back().migration.clear();
  }
  std::ranges::sort(guests, {}, [](const ClusterGuest& g) { return std::tie(g.host, g.name, g.uuid); });
  return guests;
}

std::string stale_copy_note(const std::string& guest, const std::string& host) {
  return "split brain: it ran on two hosts; the stale copy on " + host + " is paused. Run 'virsh destroy " + guest +
         "' there, then check its disks";
}

void Merger::mark_duplicates(std::vector<ClusterGuest>& guests, const std::vector<HostPart>& parts) {
  constexpr Duration cache_age = std::chrono::milliseconds(1500);  // more than that of a host's own report
  std::map<std::string_view, std::vector<const HostPart*>> running;
  std::map<std::string_view, std::vector<std::string>> stale;
  for (const HostPart& part : parts) {
    if (!part.said || part.presence != Presence::alive || is_hypervisor_down(host_of(part))) continue;
    for (const std::string& uuid : part.copies) running[uuid].push_back(&part);
    for (const ClusterGuest& guest : *part.said->guests) {
      if (guest.state == Running::running && guest.uuid != guest.name) running[guest.uuid].push_back(&part);
      if (!guest.duplicates.empty()) stale[guest.uuid].push_back(part.host);
    }
  }
  std::map<std::string, TimePoint> before = std::exchange(conflict_since_, {});
  for (ClusterGuest& guest : guests) {
    if (stale.contains(guest.uuid)) {
      guest.duplicates = stale.at(guest.uuid);
      guest.note = stale_copy_note(guest.name, guest.duplicates.front());
    }
    const auto found = running.find(guest.uuid);
    if (found == running.end() || found->second.size() < 2) continue;
    const std::vector<const HostPart*>& hosts = found->second;
    const TimePoint heard = std::ranges::max(hosts, {}, &HostPart::heard)->heard;
    const TimePoint since = conflict_since_[guest.uuid] = before.try_emplace(guest.uuid, heard).first->second;
    const bool confirmed = std::ranges::min(hosts, {}, &HostPart::asked)->asked >= since + cache_age;
    for (const HostPart* part : hosts) {
      if (!confirmed) in_conflict_.insert(part->host);
      if (!confirmed || part->host == guest.host) continue;
      guest.duplicates.push_back(part->host);
      guest.note =
          "split brain: it also runs on " + part->host + ". Stop one copy with 'virsh destroy " + guest.name + "'";
    }
  }
}

void Merger::add_untried_paths(const HostPart& part, std::vector<ClusterPath>& paths) {
  for (const auto& [to, round_trip] : part.round_trips)
    if (std::ranges::find(*part.said->paths, to, &ClusterPath::to) == part.said->paths->end())
      paths.push_back({.from = part.host,
                       .to = to,
                       .rtt = round_trip,
                       .text = to_string(round_trip) + "; nothing was sent there yet"});
}

const ClusterState& Merger::merge(const std::vector<HostPart>& parts) {
  in_conflict_.clear();
  note_completed(parts);
  std::vector<ClusterHost> hosts;
  std::vector<ClusterPath> paths;
  std::vector<ClusterMigration> migrations;
  std::vector<Plan> plans;
  for (const HostPart& part : parts) {
    hosts.push_back(host_of(part));
    if (!part.said) continue;
    paths.insert(paths.end(), part.said->paths->begin(), part.said->paths->end());
    add_untried_paths(part, paths);
    migrations.insert(migrations.end(), part.said->migrations->begin(), part.said->migrations->end());
    plans.insert(plans.end(), part.said->plans->begin(), part.said->plans->end());
  }
  std::ranges::sort(hosts, {}, &ClusterHost::name);
  std::ranges::sort(paths, {}, [](const ClusterPath& path) { return std::tie(path.from, path.to); });
  std::ranges::stable_sort(migrations, std::ranges::greater(), &ClusterMigration::asked_at);
  std::ranges::stable_sort(plans, std::ranges::greater(), &Plan::asked_at);
  last_.hosts = renewed(last_.hosts, std::move(hosts));
  std::vector<ClusterGuest> guests = guests_of(parts);
  mark_duplicates(guests, parts);
  last_.guests = renewed(last_.guests, std::move(guests));
  last_.paths = renewed(last_.paths, std::move(paths));
  last_.migrations = renewed(last_.migrations, std::move(migrations));
  last_.plans = renewed(last_.plans, std::move(plans));
  return last_;
}

const ClusterGuest& find_guest(const ClusterState& state, const std::string& name) {
  const ClusterGuest* found = nullptr;
  std::size_t count = 0;
  std::string hosts;
  for (const ClusterGuest& guest : *state.guests) {
    if (guest.uuid == name) return guest;
    if (guest.name != name) continue;
    found = &guest;
    ++count;
    hosts += (hosts.empty() ? "'" : ", '") + guest.host + "' (" + guest.uuid + ")";
  }
  if (!found) throw Error(Errc::not_found, "no host has a guest '" + name + "' that runs or is paused");
  if (count > 1)
    throw Error(ErrorKind::ambiguous, "several guests are named '" + name + "': on " + hosts + "; specify the UUID");
  return *found;
}

// "host-a.5f3a91c0.17"; a host's name may have dots as well.
std::string host_in(const std::string& migration) {
  const std::size_t number = migration.rfind('.');
  if (number == std::string::npos || number == 0) return {};
  const std::size_t life = migration.rfind('.', number - 1);
  return life == std::string::npos ? std::string() : migration.substr(0, life);
}

}  // namespace dwcp::node
