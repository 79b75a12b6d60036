#include "scenarios/format/expand.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/base/wildcard.hpp"

namespace dwcp::scenarios {
namespace {

// As many digits as the largest has, so that names sort as numbers do.
std::string numbered(unsigned number, unsigned most) {
  std::string text = std::to_string(number);
  const std::size_t digits = std::to_string(most).size();
  return std::string(digits - text.size(), '0') + text;
}

std::vector<std::string> hosts_matching(const Topology& topology, const std::string& pattern) {
  std::vector<std::string> found;
  for (const auto& [name, host] : topology.hosts)
    if (fits_pattern(pattern, name)) found.push_back(name);
  return found;
}

}  // namespace

bool is_in_rack(const Host& host, const std::string& rack) {
  return !host.rack.empty() && (host.rack == rack || host.site + "/" + host.rack == rack);
}

std::vector<std::string> expand_fabric(Topology& topology) {
  std::vector<std::string> taken;
  if (!topology.fabric) return taken;
  const Fabric& fabric = *topology.fabric;
  if (std::size_t{fabric.racks} * fabric.hosts > fabric_hosts_max) return taken;
  const double uplink = static_cast<double>(fabric.rate.value) * fabric.hosts / fabric.oversubscription;
  topology.switches.push_back("spine");
  for (unsigned r = 1; r <= fabric.racks; ++r) {
    const std::string rack = numbered(r, fabric.racks);
    topology.switches.push_back("rack-" + rack);
    Link up;
    up.name = "uplink-" + rack;
    up.between = {"rack-" + rack, "spine"};
    up.rate = BitRate(static_cast<std::uint64_t>(std::llround(uplink)));
    up.delay = fabric.delay;
    topology.links.push_back(up);
    for (unsigned h = 1; h <= fabric.hosts; ++h) {
      const std::string place = rack + "-" + numbered(h, fabric.hosts);
      Link port;
      port.name = "port-" + place;
      port.between = {"host-" + place, "rack-" + rack};
      port.rate = fabric.rate;
      port.delay = fabric.delay;
      topology.links.push_back(port);
      Host host = fabric.host;
      if (host.rack.empty()) host.rack = "rack-" + rack;
      if (!topology.hosts.emplace("host-" + place, std::move(host)).second) taken.push_back("host-" + place);
    }
  }
  return taken;
}

std::vector<std::string> expand_vms(Scenario& scenario) {
  std::vector<std::string> twice;
  std::map<std::string, Vm> all;
  const auto add = [&](const std::string& name, Vm vm) {
    if (!all.emplace(name, std::move(vm)).second) twice.push_back(name);
  };
  for (const auto& [name, vm] : scenario.vms) {
    const auto hosts = is_pattern(vm.host) ? hosts_matching(scenario.topology, vm.host) : std::vector<std::string>{};
    if (hosts.empty()) add(name, vm);
    for (const std::string& host : hosts) {
      Vm one = vm;
      one.host = host;
      add(name + "-" + host, std::move(one));
    }
  }
  scenario.vms = std::move(all);
  return twice;
}

void expand_evacuations(Scenario& scenario) {
  const bool has_release =
      std::ranges::any_of(scenario.events, [](const Event& event) { return event.as<ReleaseEvent>(); });
  for (Event& event : scenario.events) {
    auto* const one = std::get_if<EvacuateEvent>(&event.what);
    if (!one) continue;
    for (const std::string& name : std::exchange(one->to, {}))
      for (const std::string& host : hosts_matching(scenario.topology, name)) one->to.push_back(host);
    one->emptied = hosts_matching(scenario.topology, one->host);
    for (const auto& [name, host] : scenario.topology.hosts)
      if ((!one->site.empty() && host.site == one->site) || is_in_rack(host, one->rack)) one->emptied.push_back(name);
    one->stay_closed = one->stay_closed.value_or(has_release);
  }
}

}  // namespace dwcp::scenarios
