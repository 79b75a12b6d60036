// Where each VM may go: the hosts of its pool, and of those only the ones that mount its datastore.
#include <algorithm>

#include "scenarios/import/completion.hpp"

namespace dwcp::importer {
namespace {

std::string scope_of(const Options& options) {
  if (!options.scope.empty()) return options.scope;
  return options.shared_storage.empty() ? "cluster" : options.shared_storage;
}

// A rule's words have no blanks, and * stands for any text.
std::string rule_word(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return c == ' ' || c == ','; }, '*');
  return name;
}

}  // namespace

void assign_pools(Fleet& fleet, const Options& options) {
  const std::string scope = scope_of(options);
  if (scope == "everywhere") return;
  std::set<std::string> pools;
  for (auto& [key, host] : fleet.hosts) {
    const std::string cluster = scope == "site" ? "" : host.cluster;
    host.pool = host.site + (host.site.empty() || cluster.empty() ? "" : "/") + cluster;
    if (host.pool.empty()) host.pool = default_site;
    pools.insert(host.pool);
  }
  for (auto& [key, host] : fleet.hosts)
    if (pools.size() == 1) host.pool.clear();
  if (pools.size() > 1 && options.scope.empty() && options.shared_storage.empty())
    for (const std::string& pool : pools) fleet.note("assumed that VMs stay in their cluster or site (--scope)", pool);
}

void keep_on_datastores(Fleet& fleet, const Options& options) {
  if (fleet.datastores.empty() || options.local_disks || !options.shared_storage.empty()) return;
  std::map<std::string, unsigned> namesakes;
  for (const FleetVm& vm : fleet.vms) ++namesakes[vm.name];
  std::map<std::string, std::string> confined;  // the words for their VMs, by datastore
  for (const FleetVm& vm : fleet.vms) {
    const auto mounts = fleet.datastores.find(vm.datastore);
    if (mounts == fleet.datastores.end() || !mounts->second.contains(key_of(vm.host))) continue;
    const std::string& pool = fleet.hosts.at(key_of(vm.host)).pool;
    const auto lacks_it = [&](const auto& host) {
      return !host.second.is_spare && host.second.pool == pool && !mounts->second.contains(host.first);
    };
    if (std::ranges::none_of(fleet.hosts, lacks_it)) continue;
    if (options.group || namesakes.at(vm.name) > 1) {
      fleet.note("assumed that VMs without a name of their own can leave their datastore", vm.name);
      continue;
    }
    confined[vm.datastore] += rule_word(vm.name) + " ";
    fleet.note("assumed that VMs stay on the hosts that mount their datastore (--local-disks, --shared-storage)",
               vm.name);
  }
  for (const auto& [datastore, vms] : confined) {
    const std::string label = "datastore-" + identifier(datastore);
    const std::set<std::string>& mounts = fleet.datastores.at(datastore);
    for (auto& [key, host] : fleet.hosts)
      if (mounts.contains(key) || (host.is_spare && mounts.size() > 1)) host.labels.push_back(label);
    fleet.rules.push_back("keep " + vms + "in " + label);
  }
}

}  // namespace dwcp::importer
