// Host names that differ between the tables of VMs and of hosts.
#include <algorithm>

#include "scenarios/import/completion.hpp"

namespace dwcp::importer {
namespace {

template <class T>
void fill(T& known, const T& other) {
  if (known == T{}) known = other;
}

// The host table's spelling stays.
void merge_hosts(Fleet& fleet, const std::string& listed_key, const std::string& other_key) {
  FleetHost& listed = fleet.hosts.at(listed_key);
  const FleetHost other = std::move(fleet.hosts.extract(other_key).mapped());
  fill(listed.site, other.site);
  fill(listed.rack, other.rack);
  fill(listed.cluster, other.cluster);
  fill(listed.memory, other.memory);
  fill(listed.cores, other.cores);
  fill(listed.port, other.port);
  fill(listed.closed, other.closed);
  listed.reserved += other.reserved;
  for (FleetVm& vm : fleet.vms)
    if (vm.host == other.name) vm.host = listed.name;
  fleet.note("host names with and without a domain were matched", other.name + " = " + listed.name);
}

}  // namespace

void match_host_names(Fleet& fleet) {
  std::map<std::string, std::vector<std::string>> qualified;  // by their first label
  for (const auto& [key, host] : fleet.hosts)
    if (const std::string brief = key.substr(0, key.find('.')); brief != key && fleet.hosts.contains(brief))
      qualified[brief].push_back(key);
  for (const auto& [brief, keys] : qualified) {
    const FleetHost& full = fleet.hosts.at(keys.front());
    if (keys.size() > 1 || full.listed == fleet.hosts.at(brief).listed)
      reject("host '" + full.name + "'",
             "it may be the same as host '" + brief + "'; spell it the same everywhere, or rename one");
    merge_hosts(fleet, full.listed ? keys.front() : brief, full.listed ? brief : keys.front());
  }
  if (std::ranges::none_of(fleet.hosts, [](const auto& host) { return host.second.listed; })) return;
  const auto used = fleet.memory_by_host();
  for (const auto& [key, host] : fleet.hosts) {
    if (!host.listed) fleet.note("hosts that no host table lists were added; check their spelling", host.name);
    if (host.listed && used.at(host.name) == Bytes(0)) fleet.note("listed hosts without a running VM", host.name);
  }
}

}  // namespace dwcp::importer
