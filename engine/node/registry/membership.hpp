// Which hosts belong to the cluster, and which of them are silent.
//
// The setting "removed/HOST" is "1" for a host that has left or was removed. A host that reaches the registry again,
// and has not left, clears it.
#pragma once

#include "engine/node/ha/census.hpp"
#include "engine/node/ha/host_book.hpp"
#include "engine/node/host/neighbours.hpp"

namespace dwcp::node {

class Registry;

class Members {
 public:
  // In the state directory of a host that has left.
  static constexpr const char* left_mark = "registry.left";

  // The references outlive this object.
  Members(platform::Platform& platform, Registry& registry, const Neighbours& neighbours, NodeId self,
          std::string site = {})
      : platform_(platform),
        registry_(registry),
        neighbours_(neighbours),
        self_(std::move(self)),
        site_(std::move(site)) {}
  void ask_through(std::shared_ptr<Others> others) { others_ = std::move(others); }
  bool can_ask() const { return others_ != nullptr; }
  Task<void> load();
  // Until it is cancelled.
  Task<void> run();

  // The other members, without witnesses.
  std::vector<NodeId> guest_hosts();
  // Neither gossip, a direct request nor the consensus protocol hears it.
  bool is_silent(const NodeId& host) const;
  // Precondition: can_ask().
  Task<Census> census() { return take_census(platform_, *others_, neighbours_.names()); }

  // The same without waiting for silent hosts.
  Task<Census> census_of_reachable();

  bool is_removed(const std::string& host) const;
  Task<void> mark_removed(std::string host);
  bool has_left() const { return left_; }
  Task<void> set_left(bool left);

 private:
  Task<void> probe(NodeId host);
  Task<void> publish_site();

  platform::Platform& platform_;
  Registry& registry_;
  const Neighbours& neighbours_;
  NodeId self_;
  std::string site_;
  std::shared_ptr<Others> others_;
  HostBook records_;
  std::set<NodeId> answering_;  // of those that gossip does not know
  bool left_ = false;
};

}  // namespace dwcp::node
