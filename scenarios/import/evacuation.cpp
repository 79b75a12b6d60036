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

// The hosts that share storage with all of `leaving`. Empty: every host does.
std::set<std::string> destinations(Fleet& fleet, const std::set<std::string>& leaving, const Options& options) {
  const std::string& scope = options.shared_storage;
  const auto domain = [&](const FleetHost& host) {
    const std::string cluster = scope == "site" ? "" : host.cluster;
    return host.site + (host.site.empty() || cluster.empty() ? "" : "/") + cluster;
  };
  std::map<std::string, std::set<std::string>> domains;
  for (const auto& [key, host] : fleet.hosts) domains[domain(host)].insert(host.name);
  if (options.local_disks || scope == "everywhere" || domains.size() == 1) return {};
  if (scope.empty()) {
    for (const auto& [name, hosts] : domains)
      fleet.note("assumed that different clusters and sites share storage, which few do (--shared-storage)", name);
    return {};
  }
  std::set<std::string> sharing = domains.at(domain(fleet.host(*leaving.begin())));
  if (!std::ranges::includes(sharing, leaving) || sharing.size() == leaving.size())
    reject("--shared-storage " + scope,
           "no remaining host shares the storage of all evacuated hosts; evacuate a part "
           "of one " +
               scope + ", or pass --local-disks instead");
  for (const std::string& host : leaving) sharing.erase(host);
  return sharing;
}

}  // namespace

std::string build_evacuation(Fleet& fleet, const Options& options) {
  const auto used = fleet.memory_by_host();
  const std::string fullest = std::ranges::max_element(used, {}, [](const auto& host) { return host.second; })->first;
  if (options.evacuate.empty()) fleet.note("the scenario evacuates the fullest host (--evacuate)", fullest);
  const Selections selected =
      options.evacuate.empty() ? Selections{{{"host", fullest}, {fullest}}} : select_hosts(fleet, options.evacuate);
  const auto& [selector, hosts] = *selected.begin();

  const std::set<std::string> allowed = destinations(fleet, hosts, options);
  std::string to;
  for (const std::string& host : allowed) to += (to.empty() ? ", to: [" : ", ") + config::yaml_scalar(host);

  Bytes leaving{0}, available{0};
  for (const auto& [key, host] : fleet.hosts) {
    if (hosts.contains(host.name))
      leaving += used.at(host.name);
    else if (!host.closed && (allowed.empty() || allowed.contains(host.name)))
      available += *host.memory - used.at(host.name);
  }
  if (leaving > available)
    fleet.note("VMs will stay behind: they need " + to_string(leaving) + ", and the other hosts have " +
               to_string(available) + " free (--spare-hosts, --overcommit)");
  constexpr std::size_t per_host = 2, at_once_max = 1000;
  return "{" + selector.first + ": " + config::yaml_scalar(selector.second) +
         ", at_once: " + std::to_string(std::min(per_host * hosts.size(), at_once_max)) + (to.empty() ? "" : to + "]") +
         (options.local_disks ? ", copy_disks: true}" : "}");
}

}  // namespace dwcp::importer
