// The event of an imported scenario.
#include <algorithm>

#include "config/yaml.hpp"
#include "scenarios/import/completion.hpp"

namespace dwcp::importer {
namespace {

// Host names by the key and value that select them in `evacuate`.
using Selections = std::map<std::pair<std::string, std::string>, std::set<std::string>>;

Selections select_hosts(const Fleet& fleet, const std::string& wanted) {
  const std::size_t equals = wanted.find('=');
  const std::string only = equals == std::string::npos ? "" : wanted.substr(0, equals),
                    name = key_of(wanted.substr(equals + 1));
  Selections found;
  std::set<std::string> known;
  for (const auto& entry : fleet.hosts) {
    const FleetHost& host = entry.second;
    const auto offer = [&](const std::string& kind, const std::string& full, const std::string& brief) {
      if (brief.empty()) return;
      known.insert(kind + "=" + full);
      if ((only.empty() || only == kind) && (name == key_of(full) || name == key_of(brief)))
        found[{kind, full}].insert(host.name);
    };
    offer("host", host.name, host.name.substr(0, host.name.find('.', 1)));
    offer("rack", (host.site.empty() ? "" : host.site + "/") + host.rack, host.rack);
    offer("site", host.site, host.site);
  }
  if (found.empty())
    reject("--evacuate " + wanted,
           "there is no such host, rack or site; known: " + abridged({known.rbegin(), known.rend()}, 12));
  std::vector<std::string> meanings;
  for (const auto& [selector, hosts] : found) meanings.push_back(selector.first + "=" + selector.second);
  if (found.size() > 1) reject("--evacuate " + wanted, "the name is ambiguous; pass one of " + abridged(meanings, 12));
  return found;
}

// The hosts that VMs of this pool may go to. If the whole pool is evacuated, those are all others.
std::set<std::string> destinations(const Fleet& fleet, const std::set<std::string>& leaving, const std::string& pool) {
  std::set<std::string> near, all;
  bool remains = false;
  for (const auto& [key, host] : fleet.hosts) {
    if (leaving.contains(host.name)) continue;
    remains = remains || host.pool == pool;
    if (host.closed) continue;
    all.insert(host.name);
    if (host.pool == pool || host.pool.empty()) near.insert(host.name);
  }
  return remains && !pool.empty() ? near : all;
}

bool is_emptied(const Fleet& fleet, const std::set<std::string>& leaving, const std::string& pool) {
  return !pool.empty() && std::ranges::all_of(fleet.hosts, [&](const auto& host) {
    return host.second.pool != pool || leaving.contains(host.second.name);
  });
}

// The fullest of those that have somewhere to send their VMs.
std::string default_host(const Fleet& fleet, const std::map<std::string, Bytes>& used) {
  const std::set<std::string> connected = connected_hosts(fleet);
  std::map<std::string, std::size_t> open;  // by pool
  for (const auto& [key, host] : fleet.hosts) open[host.pool] += !host.closed && connected.contains(host.name);
  const auto rank = [&](const auto& entry) {
    const FleetHost& host = fleet.hosts.at(key_of(entry.first));
    const bool has_vms = entry.second > Bytes(0), is_connected = connected.contains(host.name);
    return std::tuple(has_vms, is_connected, open.at(host.pool) > (host.closed ? 0U : 1U), entry.second);
  };
  return std::ranges::max_element(used, {}, rank)->first;
}

void note_room(Fleet& fleet, const std::set<std::string>& leaving, const Options& options) {
  const auto used = fleet.memory_by_host();
  std::map<std::string, Bytes> needed;  // by pool
  for (const std::string& host : leaving) needed[fleet.host(host).pool] += used.at(host);
  for (const auto& [pool, size] : needed) {
    const bool leaves_pool = is_emptied(fleet, leaving, pool);
    if (leaves_pool && !options.shared_storage.empty())
      reject("--shared-storage " + options.shared_storage,
             "no remaining host shares the storage of all evacuated hosts; evacuate a part of one " +
                 options.shared_storage + ", or pass --local-disks instead");
    if (leaves_pool && size > Bytes(0) && !options.local_disks)
      fleet.note("assumed that VMs can leave their cluster or site without their disks, which few can (--local-disks)",
                 pool);
    Bytes available{0};
    for (const std::string& host : destinations(fleet, leaving, pool))
      available += *fleet.host(host).memory - used.at(host);
    if (size > available)
      fleet.note("VMs will stay behind: they need " + to_string(size) + ", and the other hosts " +
                 (pool.empty() || leaves_pool ? "" : "of " + pool + " ") + "have " + to_string(available) +
                 " free (--spare-hosts, --overcommit" + (pool.empty() ? ")" : ", --scope)"));
  }
}

}  // namespace

std::string build_evacuation(Fleet& fleet, const Options& options) {
  const auto used = fleet.memory_by_host();
  const std::string fullest = default_host(fleet, used);
  if (options.evacuate.empty()) fleet.note("the scenario evacuates the fullest host (--evacuate)", fullest);
  const Selections selected =
      options.evacuate.empty() ? Selections{{{"host", fullest}, {fullest}}} : select_hosts(fleet, options.evacuate);
  const auto& [selector, hosts] = *selected.begin();

  note_room(fleet, hosts, options);
  std::string to;
  const std::string pool = fleet.host(*hosts.begin()).pool;
  const auto is_in_pool = [&](const std::string& host) { return fleet.host(host).pool == pool; };
  if (!options.shared_storage.empty() && !pool.empty() && std::ranges::all_of(hosts, is_in_pool))
    for (const std::string& host : destinations(fleet, hosts, pool))
      to += (to.empty() ? ", to: [" : ", ") + config::yaml_scalar(host);
  constexpr std::size_t per_host = 2, at_once_max = 1000;
  return "{" + selector.first + ": " + config::yaml_scalar(selector.second) +
         ", at_once: " + std::to_string(std::min(per_host * hosts.size(), at_once_max)) + (to.empty() ? "" : to + "]") +
         (options.local_disks ? ", copy_disks: true}" : "}");
}

}  // namespace dwcp::importer
