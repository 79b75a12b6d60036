#include "engine/node/rollout/cluster_version.hpp"

#include <algorithm>
#include <charconv>

#include "engine/node/ha/protection_store.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/rollout/context.hpp"

namespace dwcp::node {
namespace {

constexpr const char* version_key = "version";
constexpr std::uint8_t version_layout = 1;                      // later layouts may only append fields
constexpr Duration second_poll_wait = std::chrono::seconds(3);  // for a busy host that has missed one

}  // namespace

Release cluster_version(Node& node) {
  const acp::Setting* setting = node.registry().known().setting(version_key);
  if (!setting) return first_release;
  FieldReader reader(setting->value);
  reader.get<std::uint8_t>();
  return {reader.get<std::uint32_t>(), reader.get<std::uint32_t>()};
}

Release release_of(const Node& node, const std::string& version) {
  Release release;
  const char* const end = version.data() + version.size();
  const char* const dot = std::from_chars(version.data(), end, release.major_number).ptr;
  if (dot != end && *dot == '.') std::from_chars(dot + 1, end, release.minor_number);
  if (release >= first_release) return release;
  // A program that embeds the node may report any text.
  return version == node.config().version ? this_release : first_release;
}

Task<OldestMember> oldest_member(Cluster& cluster) {
  Node& node = cluster.node();
  RolloutView view = co_await view_for_rollout(cluster);
  const auto is_silent = [&node](const ClusterHost& host) {
    return !node.registry().known().is_dead(NodeId(host.name)) && (host.presence != Presence::alive || !host.figures);
  };
  if (std::ranges::any_of(*view.cluster.hosts, is_silent)) {
    co_await cluster.recheck(second_poll_wait);
    view = co_await view_for_rollout(cluster);
  }
  OldestMember oldest{release_of(node, node.config().version), cluster.name()};
  for (const ClusterHost& host : *view.cluster.hosts) {
    if (node.registry().known().is_dead(NodeId(host.name))) continue;
    if (is_silent(host))
      throw Error(Errc::unreachable,
                  "host '" + host.name +
                      "' does not answer, so its version is unknown; start its agent, or run 'dwcp cluster remove " +
                      host.name + "'");
    if (const Release release = release_of(node, host.figures->version); release < oldest.release)
      oldest = {release, host.name};
  }
  co_return oldest;
}

Task<void> raise_cluster_version(Node& node, Release release) {
  return node.registry().restarts().store().update([&node, release]() -> std::optional<acp::Set> {
    if (cluster_version(node) >= release) return std::nullopt;
    const acp::Setting* before = node.registry().known().setting(version_key);
    return acp::Set{version_key,
                    FieldWriter().put(version_layout).put(release.major_number).put(release.minor_number).take(),
                    before ? before->version : Version(0)};
  });
}

Task<void> require_cluster_version(Cluster& cluster, Release needed, std::string feature) {
  Node& node = cluster.node();
  if (cluster_version(node) >= needed) co_return;
  co_await node.registry().refresh();
  if (cluster_version(node) >= needed) co_return;
  const OldestMember oldest = co_await oldest_member(cluster);
  const std::string needs = feature + " needs cluster version " + needed.text();
  if (oldest.release < needed)
    throw Error(ErrorKind::precondition,
                needs + ", but host '" + oldest.host + "' runs " + oldest.release.text() + "; upgrade it first");
  if (const Rollout rollout = stored_rollout(node); rollout.is_active() || rollout.state == Rollout::State::completed)
    throw Error(ErrorKind::precondition,
                needs + ", but rollout " + std::to_string(rollout.id) +
                    " can still be rolled back; run 'dwcp rollout --finalize' once it is complete");
  co_await raise_cluster_version(node, needed);
}

}  // namespace dwcp::node
