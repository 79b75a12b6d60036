// Hosts and their sizes, where the sources have none.
#include <algorithm>
#include <bit>

#include "scenarios/import/completion.hpp"

namespace dwcp::importer {
namespace {

constexpr unsigned assumed_cores = 32;
constexpr Bytes assumed_memory_min = GiB(64), example_vm_memory = MiB(64);

void add_hosts_of_topology(Fleet& fleet) {
  for (const auto& [key, node] : fleet.nodes)
    if (node.is_host) fleet.host(node.name);
  if (!fleet.hosts.empty()) return;
  for (const auto& [key, node] : fleet.nodes) fleet.host(node.name + "-host").site = node.name;
  fleet.note("there is no inventory, so each node is a site with one host");
}

void add_example_vm(Fleet& fleet) {
  if (fleet.nodes.empty())
    reject(abridged(fleet.sources),
           "there is no running VM; add a VM table such as vInfo, name its column with --column name=HEADER, or pass "
           "--powered-off");
  FleetVm vm;
  vm.name = "example";
  const std::set<std::string> connected = connected_hosts(fleet);
  vm.host = connected.empty() ? fleet.hosts.begin()->second.name : *connected.begin();
  vm.memory = example_vm_memory;
  vm.dirty_rate = BitRate(0);
  fleet.add(vm);
  fleet.note("there are no VMs, so the scenario has one example");
}

void complete_places(Fleet& fleet) {
  const bool has_sites = std::ranges::any_of(fleet.hosts, [](const auto& host) { return !host.second.site.empty(); });
  for (auto& [key, host] : fleet.hosts) {
    if (host.rack.empty() && !host.cluster.empty()) {
      host.rack = host.cluster;
      fleet.note("each cluster is treated as a rack (--column rack=HEADER)");
    }
    if (has_sites && host.site.empty()) {
      host.site = default_site;
      fleet.note("hosts without a site are in the site '" + host.site + "'", host.name);
    }
  }
}

void complete_sizes(Fleet& fleet, const Options& options) {
  const auto used = fleet.memory_by_host();
  Bytes assumed = assumed_memory_min;
  for (const auto& [name, bytes] : used)
    assumed = std::max(assumed, Bytes(std::bit_ceil(2 * std::min(bytes, GiB(1 << 20)).value)));
  for (auto& [key, host] : fleet.hosts) {
    if (!host.memory && !options.host_memory)
      fleet.note("assumed " + to_string(assumed) + " of host memory (--host-memory)", host.name);
    if (!host.cores && !options.host_cores)
      fleet.note("assumed " + std::to_string(assumed_cores) + " cores (--host-cores)", host.name);
    host.cores = host.cores.value_or(options.host_cores.value_or(assumed_cores));
    const Bytes physical = host.memory.value_or(options.host_memory.value_or(assumed));
    host.memory = MiB(static_cast<std::uint64_t>(static_cast<double>(physical.value) / 0x1p20 * options.overcommit));
    *host.memory = std::max(MiB(1), MiB((*host.memory - std::min(*host.memory, host.reserved)).value >> 20));
    if (*host.memory >= used.at(host.name)) continue;
    host.memory = used.at(host.name);
    fleet.note("overcommitted hosts get just enough memory for their VMs, and accept no others (--overcommit)",
               host.name);
  }
}

void add_spare_hosts(Fleet& fleet, unsigned count) {
  if (count == 0 && fleet.hosts.size() == 1) {
    count = 1;
    fleet.note("there is only one host, so an empty one was added as the destination (--spare-hosts)");
  }
  FleetHost spare =
      std::ranges::max_element(fleet.hosts, {}, [](const auto& host) { return *host.second.memory; })->second;
  spare.closed = false;
  spare.is_spare = true;
  spare.pool.clear();
  if (!spare.rack.empty()) spare.rack = "spare";
  const std::size_t total = fleet.hosts.size() + count;
  for (unsigned number = 1; fleet.hosts.size() < total; ++number) {
    spare.name = "spare-" + std::to_string(number);
    if (!fleet.hosts.contains(spare.name)) fleet.host(spare.name) = spare;
  }
}

}  // namespace

void complete_hosts(Fleet& fleet, const Options& options) {
  match_host_names(fleet);
  add_hosts_of_topology(fleet);
  if (fleet.vms.empty()) add_example_vm(fleet);
  complete_places(fleet);
  complete_sizes(fleet, options);
  assign_pools(fleet, options);
  add_spare_hosts(fleet, options.spare_hosts);
  keep_on_datastores(fleet, options);
}

}  // namespace dwcp::importer
