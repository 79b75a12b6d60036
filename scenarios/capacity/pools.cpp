#include "scenarios/capacity/pools.hpp"

#include "engine/itp/rule_words.hpp"

namespace dwcp::capacity {
namespace {

constexpr const char* unnamed_pool = "default";

// As the scenario's events leave them.
std::set<std::string> closed_hosts(const scenarios::Scenario& scenario) {
  std::set<std::string> closed;
  for (const scenarios::Event& event : scenario.events) {
    if (const auto* close = event.as<scenarios::CloseEvent>()) closed.insert(close->host);
    if (const auto* release = event.as<scenarios::ReleaseEvent>()) closed.erase(release->host);
  }
  return closed;
}

class PoolBuilder {
 public:
  explicit PoolBuilder(const scenarios::Scenario& scenario) : scenario_(scenario), closed_(closed_hosts(scenario)) {
    for (const auto& entry : scenario.vms) vms_[entry.second.host].push_back(&entry);
    for (const scenarios::Link& link : scenario.topology.links)
      for (const std::string& end : link.between) ports_[end] += link.rate;
    if (scenario.cluster)
      for (const std::string& rule : scenario.cluster->rules) rules_.push_back(itp::parse_rule(rule));
  }

  Pool build(const std::string& name, const std::vector<std::string>& members, const std::vector<std::string>& open) {
    Pool pool{name, {}, members.size()};
    for (const std::string& host : members) add_host(pool.fleet, host, true);
    for (const std::string& host : open) add_host(pool.fleet, host, false);
    for (const itp::RuleWords& words : rules_) {
      itp::Rule rule = words.rule;
      for (itp::Index guest = 0; guest < pool.fleet.guests.size(); ++guest)
        if (words.means(pool.fleet.guests[guest].name)) rule.guests.push_back(guest);
      if (!rule.guests.empty()) pool.fleet.rules.push_back(std::move(rule));
    }
    return pool;
  }

 private:
  void add_host(itp::Fleet& fleet, const std::string& name, bool is_member) {
    const scenarios::Host& host = scenario_.topology.hosts.at(name);
    Bytes used{0};
    for (const auto* entry : vms_[name]) {
      const scenarios::Vm& vm = entry->second;
      used += vm.memory;
      fleet.guests.push_back({.name = entry->first,
                              .host = static_cast<itp::Index>(fleet.hosts.size()),
                              .memory = vm.memory,
                              .vcpus = vm.vcpus,
                              .may_move = is_member,
                              .priority = vm.priority});
    }
    fleet.hosts.push_back({.name = name,
                           .site = host.site,
                           .rack = host.rack,
                           .has = host.has,
                           .objection = closed_.contains(name) ? "is in maintenance mode" : "",
                           .memory = host.memory,
                           .free = host.memory - std::min(host.memory, used),
                           .processors = host.cores,
                           .port = ports_[name]});
  }

  const scenarios::Scenario& scenario_;
  const std::set<std::string> closed_;
  std::map<std::string, std::vector<const std::pair<const std::string, scenarios::Vm>*>> vms_;  // by host
  std::map<std::string, BitRate> ports_;
  std::vector<itp::RuleWords> rules_;
};

}  // namespace

std::vector<Pool> pools_of(const scenarios::Scenario& scenario, bool by_site, const std::set<std::string>& without) {
  const auto& hosts = scenario.topology.hosts;
  const bool has_pools = std::ranges::any_of(hosts, [](const auto& host) { return !host.second.pool.empty(); });
  std::set<std::string> occupied;
  for (const auto& [name, vm] : scenario.vms) occupied.insert(vm.host);
  std::map<std::string, std::vector<std::string>> members;
  std::vector<std::string> open;
  for (const auto& [name, host] : hosts) {
    if (without.contains(name)) continue;
    const std::string& pool = has_pools || !by_site ? host.pool : host.site;
    if (has_pools && pool.empty()) open.push_back(name);
    if (!has_pools || !pool.empty() || occupied.contains(name))
      members[pool.empty() ? unnamed_pool : pool].push_back(name);
  }
  PoolBuilder builder(scenario);
  std::vector<Pool> pools;
  for (const auto& entry : members) {
    std::vector<std::string> others;
    std::ranges::set_difference(open, entry.second, std::back_inserter(others));
    pools.push_back(builder.build(entry.first, entry.second, others));
  }
  return pools;
}

}  // namespace dwcp::capacity
