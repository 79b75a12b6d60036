#include "scenarios/format/operations.hpp"

#include <algorithm>

#include "engine/itp/rule_words.hpp"
#include "scenarios/format/edge_hosts.hpp"

namespace dwcp::scenarios {
namespace {

using ReportProblem = std::function<void(const std::string& pointer, const std::string& text)>;

bool needs_cluster(const Event& event) {
  return event.as<LostEvent>() || event.as<BackEvent>() || event.as<JoinEvent>() || event.as<LeaveEvent>() ||
         event.as<RecoverEvent>() || event.as<ProtectEvent>() || event.as<UnprotectEvent>() || event.as<RulesEvent>() ||
         event.as<StatusEvent>() || event.as<RemoveEvent>() || event.as<RevokeEvent>() || event.as<RotateCaEvent>() ||
         event.as<BackupEvent>() || event.as<RestoreEvent>() || event.as<RolloutEvent>() ||
         event.as<RolloutActionEvent>();
}

void check_events(const Scenario& scenario, const Document& document, const ReportProblem& report) {
  std::set<std::string> names;
  for (std::size_t i = 0; i < scenario.events.size(); ++i) {
    const Event& event = scenario.events[i];
    const std::string at = "/events/" + std::to_string(i);
    if (event.after.empty() && !document.root["events"][i].contains("at"))
      report(at, "'at' is missing; give a time such as 5s, or 'after' with the name of an earlier event");
    if (event.after.empty() && event.delay > Duration(0))
      report(at + "/delay", "'delay' needs 'after'; add the time to 'at' instead");
    if (!event.after.empty() && !names.contains(event.after))
      report(at + "/after",
             "no earlier event is named '" + event.after + "'; add 'name: " + event.after + "' to one above");
    if (!event.name.empty() && !names.insert(event.name).second)
      report(at + "/name", "two events are named '" + event.name + "'; rename one");
    if (needs_cluster(event) && !scenario.cluster) report(at, "this event needs a cluster; add 'cluster: {}'");
    if (const auto* rules = event.as<RulesEvent>()) {
      try {
        itp::parse_rule(rules->add + rules->remove);
      } catch (const Error& error) {
        report(at + "/rules", error.detail());
      }
    }
  }
  if (!scenario.topology.hosts.empty() && initial_members(scenario).empty())
    report("/events", "every host has a 'join' event; leave it out for the host that creates the cluster");
}

void check_faults(const Scenario& scenario, const ReportProblem& report) {
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const Fault& fault = scenario.faults[i];
    const std::string at = "/faults/" + std::to_string(i);
    if (const auto* change = fault.as<AddressFault>();
        change && !is_discovered(scenario, change->host) && !is_edge_host(scenario, change->host))
      report(at,
             "host '" + change->host +
                 "' has fixed addresses in its peers' files; 'readdress' needs 'cluster: {}' and a host with one link");
    if (const auto* restore = fault.as<RestoreFault>(); restore && fault.at && restore->age > *fault.at)
      report(at, "a backup with an age of " + to_string(restore->age) + " predates the run; expected at most " +
                     to_string(*fault.at));
    if (const auto* virsh = fault.as<VirshFault>();
        virsh && virsh->command == VirshCommand::migrate && virsh->host.empty())
      report(at, "'virsh migrate' of '" + virsh->vm + "' needs a destination; add 'host'");
    if (fault.as<ExpireFault>() && scenario.engine.security == Security::plain_text)
      report(at, "'expire' needs certificates; remove 'security: plain-text'");
  }
}

void check_edge_hosts(const Scenario& scenario, const ReportProblem& report) {
  const auto first = std::ranges::find_if(scenario.topology.hosts, [](const auto& host) { return host.second.edge; });
  if (first == scenario.topology.hosts.end()) return;
  const auto needs = [&](const std::string& what) {
    report("/topology/hosts/" + config::escape_step(first->first), "edge host '" + first->first + "' needs " + what);
  };
  if (!scenario.cluster || scenario.cluster->domains.size() > 1) needs("'cluster: {}' with a single trust domain");
  if (scenario.engine.security == Security::plain_text) needs("certificates; remove 'security: plain-text'");
  if (scenario.world != WorldKind::sim) needs("'world: sim'");
  if (first_core_host(scenario).empty()) needs("a core host; add one without 'edge'");
  for (const auto& [name, vm] : scenario.vms)
    if ((vm.protect || vm.replicate) && is_edge_host(scenario, vm.host))
      return report(
          "/vms/" + config::escape_step(name),
          "VM '" + name + "' is on an edge host, whose guests never fail over; remove 'protect' and 'replicate'");
}

}  // namespace

std::set<std::string> initial_members(const Scenario& scenario) {
  std::set<std::string> members, left;
  for (const auto& [name, host] : scenario.topology.hosts) members.insert(name);
  for (const Event& event : scenario.events) {
    if (const auto* leave = event.as<LeaveEvent>()) left.insert(leave->host);
    if (const auto* remove = event.as<RemoveEvent>()) left.insert(remove->host);
    if (const auto* join = event.as<JoinEvent>(); join && !left.contains(join->host)) members.erase(join->host);
  }
  return members;
}

bool has_rollout(const Scenario& scenario) {
  return std::ranges::any_of(scenario.events, [](const Event& event) { return event.as<RolloutEvent>(); });
}

bool is_discovered(const Scenario& scenario, const std::string& host) {
  const auto is_attached = [&](const Link& link) {
    return link.between.front() == host || link.between.back() == host;
  };
  return scenario.cluster && std::ranges::count_if(scenario.topology.links, is_attached) == 1;
}

std::vector<Problem> problems_of_operations(const Scenario& scenario, const Document& document) {
  std::vector<Problem> problems = problems_of_agent_keys(document);
  const ReportProblem report = [&](const std::string& pointer, const std::string& text) {
    problems.push_back({document.position(pointer), text});
  };
  check_events(scenario, document, report);
  check_faults(scenario, report);
  check_edge_hosts(scenario, report);
  return problems;
}

}  // namespace dwcp::scenarios
