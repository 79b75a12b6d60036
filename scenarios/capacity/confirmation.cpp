#include "scenarios/capacity/confirmation.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "config/exact.hpp"
#include "reports/answer.hpp"
#include "scenarios/format/table.hpp"

namespace dwcp::capacity {
namespace {

constexpr unsigned default_outgoing = 4;
constexpr std::size_t default_confirmations = 3;
constexpr Bytes confirmed_memory_max = GiB(256);
constexpr Duration cluster_forms_within = std::chrono::seconds(30);

// The files that a scenario names are relative to it.
void make_absolute(std::optional<std::string>& file, const scenarios::Scenario& scenario) {
  if (file) file = std::filesystem::absolute(scenario.file.parent_path() / *file).string();
}

void copy_hosts_and_vms(const scenarios::Scenario& all, const HostDrain& drain, scenarios::Scenario& part) {
  for (const PlannedMigration& migration : drain.migrations) {
    for (const std::string& name : {migration.from, migration.to}) {
      scenarios::Host& host = part.topology.hosts[name] = all.topology.hosts.at(name);
      if (!host.site.empty() && !std::ranges::contains(part.topology.sites, host.site))
        part.topology.sites.push_back(host.site);
    }
    scenarios::Vm& vm = part.vms[migration.vm] = all.vms.at(migration.vm);
    vm.protect = false;
    vm.replicate.reset();
    make_absolute(vm.image, all);
    make_absolute(vm.dirty.trace, all);
  }
}

// The agents also talk among themselves, so every pair of hosts keeps its route.
void copy_links(const scenarios::Scenario& all, DrainEstimator& routes, scenarios::Scenario& part) {
  std::set<std::size_t> used;
  for (const auto& [from, ignored] : part.topology.hosts)
    for (auto to = part.topology.hosts.upper_bound(from); to != part.topology.hosts.end(); ++to)
      for (const std::size_t link : routes.links_between(from, to->first)) used.insert(link);
  std::set<std::string> switches;
  for (const std::size_t index : used) {
    scenarios::Link& link = part.topology.links.emplace_back(all.topology.links[index]);
    make_absolute(link.trace, all);
    for (const std::string& end : link.between)
      if (!all.topology.hosts.contains(end)) switches.insert(end);
  }
  part.topology.switches.assign(switches.begin(), switches.end());
}

}  // namespace

std::vector<HostDrain*> slowest_hosts(Capacity& capacity, std::optional<std::size_t> count) {
  std::vector<HostDrain*> hosts;
  for (HostDrain& host : capacity.hosts)
    if (host.problem.empty() && !host.migrations.empty()) hosts.push_back(&host);
  std::ranges::stable_sort(hosts, std::greater(), [](const HostDrain* host) { return host->time.likely; });
  hosts.resize(std::min(count.value_or(default_confirmations), hosts.size()));
  const auto memory = [&hosts] {
    Bytes total{0};
    for (const HostDrain* host : hosts) total += host->memory;
    return total;
  };
  while (!count && hosts.size() > 1 && memory() > confirmed_memory_max) hosts.pop_back();
  return hosts;
}

std::string drain_scenario(const scenarios::Scenario& scenario, const Options& options, const HostDrain& host) {
  const scenarios::EvacuateEvent event = drain_options(scenario, options);
  scenarios::Scenario part;
  part.name = "capacity/drain";
  part.seed = scenario.seed;
  part.mode = scenario.mode;
  part.fidelity = scenarios::Fidelity::fleet;
  part.duration = std::chrono::days(7);
  part.topology.mtu = scenario.topology.mtu;
  part.cluster.emplace();
  copy_hosts_and_vms(scenario, host, part);
  DrainEstimator routes(scenario, event, event.at_once);
  copy_links(scenario, routes, part);

  scenarios::PlanEvent plan;
  static_cast<scenarios::MigrationKeys&>(plan) = event;
  plan.stage = false;
  plan.stage_limit = plan.switchover_in = plan.switchover_at = std::nullopt;
  plan.at_once = event.at_once;
  for (const PlannedMigration& migration : host.migrations)
    plan.moves.push_back({migration.vm, migration.to, migration.wave});
  part.events.push_back({cluster_forms_within, std::move(plan)});

  config::Json json = config::Json::object();
  config::Binding<scenarios::Scenario>::write(part, json);
  for (const char* key : {"engine", "agent"})
    if (scenario.document && scenario.document->root.contains(key)) json[key] = scenario.document->root[key];
  if (event.at_once > json.value("/agent/limits/outgoing"_json_pointer, default_outgoing))
    json["agent"]["limits"]["outgoing"] = event.at_once;
  return json.dump(-1, ' ', false, config::Json::error_handler_t::replace);
}

Simulated simulated_drain(const reports::Result& result) {
  const reports::Answer answer = reports::answer_of(result);
  const bool has_failed = answer.problem.empty() && answer.time == Duration(0);
  return {answer.time, reports::limits_text(reports::copy_limits(result)), has_failed ? answer.text : answer.problem};
}

}  // namespace dwcp::capacity
