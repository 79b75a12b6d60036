#include "engine/node/plans/replica_placement.hpp"

#include <algorithm>
#include <set>

#include "engine/itp/rule_words.hpp"
#include "engine/node/plans/fleet_view.hpp"

namespace dwcp::node {
namespace {

bool allows_replica(const FleetView& view, const itp::Rule& rule, const PolicyTable::Policies& others,
                    const ClusterGuest& guest, itp::Index candidate) {
  const std::vector<itp::FleetHost>& hosts = view.fleet.hosts;
  if (rule.kind == itp::Rule::Kind::keep) return itp::is_at(hosts[candidate], rule.place);
  const std::vector<itp::Index> domains = itp::domains_of(hosts, rule.level);
  const std::string& home = hosts.at(view.host(guest.host)).site;
  unsigned beside = 0;
  for (const itp::Index row : rule.guests) {
    if (view.guests[row]->uuid == guest.uuid) continue;
    itp::Index host = view.fleet.guests[row].host;
    const auto policy = others.find(view.guests[row]->uuid);
    const bool fails_over_too = policy != others.end() && hosts[host].site == home;
    if (fails_over_too) host = view.host(policy->second.replica.text);
    if (host == hosts.size()) continue;  // removed from the cluster
    if (domains[host] == domains[candidate])
      ++beside;
    else if (rule.kind == itp::Rule::Kind::together && fails_over_too && hosts[host].site == hosts[candidate].site)
      return false;
  }
  return rule.kind == itp::Rule::Kind::together || beside < rule.most;
}

}  // namespace

std::string place_replica(const ClusterState& cluster, const GuestRules& rules, const PolicyTable::Policies& others,
                          const ClusterGuest& guest, const std::string& site) {
  const FleetView view = fleet_view(cluster, rules);
  std::map<std::string, Bytes> assigned;
  for (const auto& [uuid, policy] : others) assigned[policy.replica.text] += policy.memory;
  std::string best, objections;
  std::set<std::string> sites;
  std::int64_t most = INT64_MIN;
  for (itp::Index index = 0; index < view.fleet.hosts.size(); ++index) {
    const itp::FleetHost& host = view.fleet.hosts[index];
    if (host.site.empty()) continue;
    sites.insert(host.site);
    if (host.site != site) continue;
    std::string objection = host.name == guest.host ? "runs the guest" : host.objection;
    for (std::size_t i = 0; i < rules.size() && objection.empty(); ++i)
      if (itp::parse_rule(rules[i].text).means(guest.name, guest.uuid) &&
          !allows_replica(view, view.fleet.rules[i], others, guest, index))
        objection = "would break the rule '" + rules[i].text + "'";
    const auto left = static_cast<std::int64_t>(host.free.value_or(Bytes(0)).value - assigned[host.name].value);
    if (!objection.empty()) {
      objections += (objections.empty() ? "" : ", ") + host.name + " " + objection;
    } else if (left > most) {
      most = left;
      best = host.name;
    }
  }
  if (!best.empty()) return best;
  if (!objections.empty())
    throw Error(ErrorKind::no_destination, "no host of site '" + site + "' can take a replica of '" + guest.name +
                                               "': " + objections + "; choose another site, or name a host");
  std::string known;
  for (const std::string& name : sites) known += (known.empty() ? "its sites are " : ", ") + name;
  throw Error(Errc::not_found,
              "the cluster has no host or site '" + site + "'; " + (known.empty() ? "no host sets place.site" : known));
}

}  // namespace dwcp::node
