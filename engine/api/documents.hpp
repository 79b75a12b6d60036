// A cluster's state as JSON, written once for each state.
#pragma once

#include <string>

#include "engine/api/message.hpp"
#include "engine/node/state/cluster_state.hpp"

namespace dwcp::api {

std::string_view name_of(node::Presence presence);
std::string_view name_of(node::Running state);

std::string text_of(const node::ClusterHost& host, TimePoint now);
std::string text_of(const node::ClusterGuest& guest);
std::string text_of(const node::ClusterPath& path);
std::string text_of(const node::ClusterMigration& migration);
std::string text_of(const node::Plan& plan);

// Without what changes all the time, and with figures that are rounded.
node::ClusterHost coarse(node::ClusterHost host);

// A number for what a state says; the same as at the last call when nothing but such figures changed.
class StateTag {
 public:
  std::uint64_t of(const node::ClusterState& state);

 private:
  node::ClusterState last_;  // with coarse hosts
  std::uint64_t number_ = 0;
};

// {"guests":[...]} and the like. Of a list that is the same object as at the last call the text is, too.
class Documents {
 public:
  SharedText hosts(const node::SharedList<node::ClusterHost>& list, TimePoint now);
  SharedText guests(const node::SharedList<node::ClusterGuest>& list) { return guests_.text("guests", list); }
  SharedText paths(const node::SharedList<node::ClusterPath>& list) { return paths_.text("paths", list); }
  SharedText migrations(const node::SharedList<node::ClusterMigration>& list) {
    return migrations_.text("migrations", list);
  }
  SharedText plans(const node::SharedList<node::Plan>& list) { return plans_.text("plans", list); }
  SharedText replications(const node::SharedList<node::ClusterReplication>& list) {
    return replications_.text("replications", list);
  }

 private:
  template <class T>
  struct Kept {
    node::SharedList<T> list;
    SharedText written;
    SharedText text(std::string_view key, const node::SharedList<T>& now);
  };
  Kept<node::ClusterHost> hosts_;
  Kept<node::ClusterGuest> guests_;
  Kept<node::ClusterPath> paths_;
  Kept<node::ClusterMigration> migrations_;
  Kept<node::Plan> plans_;
  Kept<node::ClusterReplication> replications_;
};

// The state that another agent sent. Throws Error(protocol_error).
node::ClusterState read_state(std::string_view text, TimePoint now);

}  // namespace dwcp::api
