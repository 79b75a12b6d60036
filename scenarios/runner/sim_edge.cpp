#include "scenarios/runner/sim_edge.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/paths.hpp"

namespace dwcp::scenarios {
namespace {

const edge::Gateway* running_gateway(const SimHost& host) {
  return host.node() != nullptr ? edge::gateway_of(host.node()->platform()) : nullptr;
}

}  // namespace

SimEdge::SimEdge(const Scenario& scenario, const SimGuests::Hosts& hosts, const SimLinkFaults& faults)
    : scenario_(scenario), hosts_(hosts), faults_(faults) {
  for (const auto& [name, host] : scenario.topology.hosts) (host.edge ? edge_ : core_).push_back(name);
}

void SimEdge::agent_started(const std::string& host, Duration now) {
  if (is_edge_host(scenario_, host) || started_.insert(host).second) return;
  relayed_now_.erase(host);
  if (!restarted_) restarted_ = now;
}

// Every running core host sees both uplinks of every edge host that can reach it.
bool SimEdge::all_reconnected() const {
  for (const std::string& core : core_) {
    const edge::Gateway* gateway = running_gateway(*hosts_.at(core));
    if (gateway == nullptr) continue;
    for (const auto& [name, entry] : gateway->directory().entries()) {
      if (entry.gateways.size() >= std::min(core_.size(), edge::Uplink::links_wanted) || !hosts_.at(name)->ready())
        continue;
      const std::vector<Path> paths = paths_between(scenario_.topology, name, core);
      if (!paths.empty() &&
          std::ranges::all_of(paths.front().links, [this](std::size_t link) { return faults_.carries(link); }))
        return false;
    }
  }
  return true;
}

void SimEdge::look(Duration now) {
  if (empty()) return;
  connected_ = edge_.size();
  for (const std::string& core : core_) {
    const edge::Gateway* gateway = running_gateway(*hosts_.at(core));
    if (gateway == nullptr) continue;
    relayed_ += gateway->relayed() - std::exchange(relayed_now_[core], gateway->relayed());
    const auto seen = std::ranges::count_if(gateway->directory().entries(),
                                            [](const auto& one) { return !one.second.gateways.empty(); });
    connected_ = std::min(connected_, static_cast<std::size_t>(seen));
  }
  if (!restarted_) return;
  reconnect_max_ = std::max(reconnect_max_.value_or(Duration(0)), now - *restarted_);
  if (all_reconnected()) restarted_.reset();
}

void SimEdge::add_metrics(reports::Result& result, Duration now) const {
  if (empty() || now == Duration(0)) return;
  result.metrics["edge.connected"] = static_cast<double>(connected_);
  result.metrics["edge.relayed_bytes"] = static_cast<double>(relayed_.value);
  if (reconnect_max_) result.metrics["edge.reconnect_s"] = to_seconds(*reconnect_max_);
  std::map<std::string, Bytes> traffic;
  for (std::size_t i = 0; i < result.links.size(); ++i)
    for (const std::string& end : scenario_.topology.links[i].between) traffic[end] += result.links[i].bytes;
  Bytes most{0};
  for (const std::string& host : edge_) most = std::max(most, traffic[host]);
  result.metrics["edge.bytes_per_day"] =
      static_cast<double>(most.value) * to_seconds(std::chrono::days(1)) / to_seconds(now);
}

}  // namespace dwcp::scenarios
