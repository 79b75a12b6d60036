// The cluster version: the newest release whose stored formats may be written. It only rises, and only when every
// member runs that release and no rollout can be rolled back any more.
//
//   setting "version"  layout u8, major u32, minor u32; absent: 0.1
#pragma once

#include "engine/node/view/cluster.hpp"

namespace dwcp::node {

// Patch releases change no format.
struct Release {
  std::uint32_t major_number = 0, minor_number = 0;
  std::string text() const { return std::to_string(major_number) + "." + std::to_string(minor_number); }
  friend auto operator<=>(const Release&, const Release&) = default;
};
constexpr Release first_release{0, 1}, this_release{0, 4};
// An older agent would claim a lost guest whose disks are only on the replica's host.
constexpr Release replication_release{0, 3};

Release cluster_version(Node& node);
// The release of an agent that reports `version`, such as "0.3.0 (commit ...)".
Release release_of(const Node& node, const std::string& version);

struct OldestMember {
  Release release;
  std::string host;
};
// Throws Error(unreachable) if a member does not answer and is not confirmed lost.
Task<OldestMember> oldest_member(Cluster& cluster);
Task<void> raise_cluster_version(Node& node, Release release);

// Call this before writing a format that releases before `needed` mishandle. It raises the cluster version if that is
// allowed, and otherwise throws an Error that names `feature`.
Task<void> require_cluster_version(Cluster& cluster, Release needed, std::string feature);

}  // namespace dwcp::node
