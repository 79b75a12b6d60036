#include "scenarios/format/expand.hpp"

#include <algorithm>
#include <cmath>
#include <set>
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

Result<std::vector<std::string>> expand_vms(Scenario& scenario) {
  std::vector<std::string> twice;
  std::map<std::string, Vm> all;
  for (const auto& [name, vm] : scenario.vms) {
    auto hosts = is_pattern(vm.host) ? hosts_matching(scenario.topology, vm.host) : std::vector<std::string>{};
    const bool per_host = !hosts.empty();
    if (!per_host) hosts = {vm.host};
    const unsigned count = vm.count.value_or(1);
    if (all.size() + hosts.size() * count > vms_max)
      return Failure(Errc::bad_scenario, "more than " + std::to_string(vms_max) + " VMs: '" + name + "' adds " +
                                             std::to_string(hosts.size() * count) + " to " +
                                             std::to_string(all.size()));
    for (const std::string& host : hosts) {
      for (unsigned number = 1; number <= count; ++number) {
        // Not padded, so that a name stays valid when a sweep changes the count.
        const std::string suffix = vm.count ? "-" + std::to_string(number) : "";
        const std::string key = name + (per_host ? "-" + host : "") + suffix;
        Vm one = vm;
        one.host = host;
        one.entry = name;
        one.count.reset();
        if (one.name) *one.name += suffix;
        if (!all.emplace(key, std::move(one)).second) twice.push_back(key);
      }
    }
  }
  scenario.vms = std::move(all);
  return twice;
}

std::vector<std::string> nodes_matching(const Topology& topology, const std::string& pattern) {
  if (!is_pattern(pattern)) return {pattern};
  std::vector<std::string> found = hosts_matching(topology, pattern);
  for (const std::string& name : topology.switches)
    if (fits_pattern(pattern, name)) found.push_back(name);
  return std::ranges::find(found, pattern) == found.end() ? found : std::vector{pattern};
}

Result<void> expand_links(Topology& topology) {
  constexpr std::size_t copied_samples_max = 20 * trace_samples_max;
  std::vector<Link> all;
  std::size_t copied_samples = 0;
  for (const Link& link : topology.links) {
    const std::string &first = link.between.front(), &second = link.between.back();
    const auto peers = link.between.size() == 2 ? nodes_matching(topology, second) : std::vector<std::string>{};
    std::set<std::pair<std::string, std::string>> pairs;
    for (const std::string& a : nodes_matching(topology, first)) {
      for (const std::string& b : peers) {
        if (a == b || !pairs.insert(std::minmax(a, b)).second) continue;
        if (pairs.size() > 1) copied_samples += link.samples.size();
        if (all.size() >= links_max)
          return Failure(Errc::bad_scenario, "more than " + std::to_string(links_max) + " links with those between '" +
                                                 first + "' and '" + second + "'; use switches instead of a mesh");
        if (copied_samples > copied_samples_max)
          return Failure(Errc::bad_scenario, "the links between '" + first + "' and '" + second +
                                                 "' replay more than " + std::to_string(copied_samples_max) +
                                                 " samples in all; shorten the trace");
        Link& one = all.emplace_back(link);
        one.between = {a, b};
        if (!one.name.empty()) one.name += (a == first ? "" : "-" + a) + (b == second ? "" : "-" + b);
      }
    }
    if (pairs.empty()) all.push_back(link);
  }
  topology.links = std::move(all);
  return {};
}

bool selects_link(const std::string& selector, const Link& link) {
  return selector == "all" || selector == link.name || fits_pattern(selector, link.name);
}

std::vector<std::string> lost_hosts(const Topology& topology, const LoseFault& fault) {
  std::vector<std::string> lost;
  for (const auto& [name, host] : topology.hosts)
    if (fits_pattern(fault.host, name) || (!fault.site.empty() && host.site == fault.site) ||
        is_in_rack(host, fault.rack))
      lost.push_back(name);
  return lost;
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
