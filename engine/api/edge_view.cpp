#include "engine/api/edge_view.hpp"

#include <algorithm>
#include <unordered_set>

#include "engine/api/documents.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/api/peer_calls.hpp"
#include "engine/edge/network.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::api {
namespace {

constexpr Duration report_delay_max = std::chrono::seconds(3);  // until a connected host has reported a change

node::ClusterState read_edge_report(const edge::Directory::Entry& entry) {
  const edge::Record& record = entry.record;
  node::ClusterState claimed;
  node::ClusterHost host{.name = record.host.name};
  try {
    if (!record.report.state.empty())
      claimed = read_state(edge::expand_state(record.report.state).value(), entry.received);
  } catch (const Error& error) {
    host.text = error.detail();
  }
  if (std::max({claimed.guests->size(), claimed.migrations->size(), claimed.paths->size()}) >
      node::Status::guests_max) {
    claimed = {};
    host.text = "its report has more than " + std::to_string(node::Status::guests_max) + " guests, migrations or paths";
  }
  keep_own(claimed, host.name);
  if (!claimed.hosts->empty()) host = claimed.hosts->front();
  host.presence = node::Presence::alive;
  if (!host.figures) host.figures.emplace();
  // A claim to a core rack would get the host's guests into that rack's evacuation.
  node::HostPlace& place = host.figures->place;
  place.site = record.host.site;
  place.rack.clear();
  place.has.emplace_back(node::edge_label);
  std::vector<node::ClusterGuest> guests = *claimed.guests;
  for (node::ClusterGuest& guest : guests) {
    guest.restarts = false;
    guest.tie.clear();
    guest.duplicates.clear();
  }
  return {node::share<node::ClusterHost>({host}), node::share(std::move(guests)), claimed.paths, claimed.migrations};
}

// A stale or false report must not hide a guest of the core.
template <class IsInCore>
node::ClusterStatePtr without_core_guests(node::ClusterStatePtr state, const IsInCore& is_in_core) {
  const auto is_claim = [&](const node::ClusterGuest& guest) { return is_in_core(guest.uuid); };
  if (std::ranges::none_of(*state->guests, is_claim)) return state;
  node::ClusterState kept = *state;
  std::vector<node::ClusterGuest> guests = *state->guests;
  std::erase_if(guests, is_claim);
  kept.guests = node::share(std::move(guests));
  return std::make_shared<const node::ClusterState>(std::move(kept));
}

std::string offline_text(const edge::Record& record) {
  return record.public_address.empty() ? "it has never connected" : "offline since " + node::to_text(record.last_seen);
}

}  // namespace

node::ClusterStatePtr EdgeView::state_of(const edge::Directory::Entry& entry) {
  auto& [revision, state] = parsed_[entry.record.host.name];
  if (std::exchange(revision, entry.revision) != entry.revision)
    state = std::make_shared<const node::ClusterState>(read_edge_report(entry));
  return state;
}

void EdgeView::add_parts(std::vector<node::HostPart>& parts) {
  if (parsed_.size() > directory_.entries().size()) parsed_.clear();
  if (directory_.entries().empty()) return;
  std::unordered_set<std::string_view> in_core;
  for (const node::HostPart& part : parts) {
    if (!part.said) continue;
    for (const node::ClusterGuest& guest : *part.said->guests) {
      const acp::Guest* known = node_.registry().known().guest(guest.uuid);
      if (known != nullptr && known->owner.text == part.host) in_core.insert(guest.uuid);
    }
  }
  const auto is_in_core = [&](const std::string& uuid) { return in_core.contains(uuid); };
  const TimePoint settled = node_.platform().now() - report_delay_max;
  for (const auto& [name, entry] : directory_.entries()) {
    const node::ClusterStatePtr state = without_core_guests(state_of(entry), is_in_core);
    if (entry.gateways.empty())
      parts.push_back(
          {name, node::Presence::suspect, offline_text(entry.record), entry.received, entry.received, state});
    else
      parts.push_back({name, node::Presence::alive, "", settled, std::max(settled, entry.received), state});
    for (const node::ClusterGuest& guest : *state_of(entry)->guests)
      if (guest.state == node::Running::running && is_in_core(guest.uuid)) parts.back().copies.push_back(guest.uuid);
  }
}

Task<void> EdgeView::authorize(HttpPeers& peers, std::string host, node::Order order) {
  const edge::Directory::Entry *source = directory_.find(host), *target = directory_.find(order.to);
  if (source == nullptr) co_return;
  for (const auto* entry : {source, target})
    if (entry != nullptr && entry->gateways.empty())
      throw Error(Errc::unreachable, "edge host '" + entry->record.host.name + "': " + offline_text(entry->record));
  const bool is_relayed = target != nullptr, is_here = order.to == node_.config().agent.node.text;
  if (is_relayed && target->record.host.site == source->record.host.site) co_return;
  if (!is_relayed && !is_here && !std::ranges::contains(peers.names(), order.to))
    throw Error(Errc::bad_value,
                "the cluster has no host '" + order.to + "'; a guest of an edge host needs a destination by name");
  // The guest may have arrived so recently that the report lacks it.
  const std::string answer = co_await send_to(peers, host, v1::list_guests().here());
  const node::ClusterGuest guest = node::find_guest(read_state(answer, node_.platform().now()), order.vm.text);
  const edge::Permit permit{host, order.to, guest.name, order.vm.text};
  if (is_here) co_return co_await dynamic_cast<edge::Network&>(node_.platform()).grant(permit);
  const auto grant = v1::create_edge_permit().with({permit.from, permit.to, permit.guest, permit.uuid});
  co_await send_to(peers, order.to, grant);
  if (is_relayed) co_await send_to(peers, host, grant);
}

}  // namespace dwcp::api
