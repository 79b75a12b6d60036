// One state of the whole out of what each host says of itself. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/node/state/cluster_state.hpp"

namespace dwcp::node {

struct HostPart {
  std::string host;
  Presence presence = Presence::unknown;
  std::string text;            // why it is not alive
  TimePoint asked{}, heard{};  // of `said`
  ClusterStatePtr said = {};   // null: nothing yet
  // Round trips to other hosts, as the registry has them by this one's word; for paths that no guest has gone yet.
  std::map<std::string, Duration> round_trips = {};
  std::string caught = {};  // why it gets no guests by what is decided, whatever it says; empty: it may have some
  std::vector<std::string> copies = {};  // UUIDs of core guests that this edge host runs; `said` lacks them
  HostPlace recorded_place = {};         // from the registry, while `said` is null
};

class Merger {
 public:
  // A guest that two hosts list is its owner's, and one that has just moved, and that its new host has not told of yet,
  // is there already. Lists that say the same as at the last call stay the same objects.
  const ClusterState& merge(const std::vector<HostPart>& parts);
  // Hosts whose reports may be outdated, and that are to be asked again: two that report the same guest as running, and
  // one that lacks a guest that has migrated to it.
  const std::set<std::string>& in_conflict() const { return in_conflict_; }

 private:
  void mark_duplicates(std::vector<ClusterGuest>& guests, const std::vector<HostPart>& parts);
  static void add_untried_paths(const HostPart& part, std::vector<ClusterPath>& paths);
  void note_completed(const std::vector<HostPart>& parts);
  std::vector<ClusterGuest> guests_of(const std::vector<HostPart>& parts);
  const HostPart* new_home(const ClusterMigration* last, const std::vector<HostPart>& parts) const;

  ClusterState last_;
  std::map<std::string, TimePoint> conflict_since_;  // by UUID
  std::set<std::string> in_conflict_;
  std::map<std::string, TimePoint> completed_;  // when a migration, by its id, was first heard to be so
};

// A list that says the same stays the same object.
template <class T>
SharedList<T> renewed(const SharedList<T>& before, std::vector<T> now) {
  return before && *before == now ? before : share(std::move(now));
}

// The guest that `name` names, by its UUID or its name. Throws Error: not_found, and ownership_conflict naming the
// hosts when several have that name.
const ClusterGuest& find_guest(const ClusterState& state, const std::string& name);

std::string stale_copy_note(const std::string& guest, const std::string& host);

// The host where a migration began, by its id.
std::string host_in(const std::string& migration);

}  // namespace dwcp::node
