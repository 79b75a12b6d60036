#include "scenarios/operator/status_check.hpp"

#include "scenarios/format/edge_hosts.hpp"

namespace dwcp::scenarios {

void StatusCheck::play(const StatusEvent& event, const std::string& via, const Done& done) {
  if (stage_.experiment.has_liars()) return done();  // status repeats what Byzantine hosts claim
  std::vector<std::string> hosts;
  for (const auto& [name, ignored] : stage_.scenario.topology.hosts)
    if (hosts.size() < agents_max && (via.empty() ? !is_edge_host(stage_.scenario, name) : via == name) &&
        stage_.world.is_ready(name))
      hosts.push_back(name);
  const Done one_done = after_all(hosts.size(), done);
  for (const std::string& host : hosts) ask(host, stage_.world.now() + event.within, one_done);
}

void StatusCheck::ask(const std::string& host, Duration deadline, const Done& done) {
  if (!stage_.world.in_contact(host, host)) return done();
  stage_.world.call(host, v1::get_state(), [this, host, deadline, done](const Reply& reply) {
    const std::string difference =
        reply.ok() ? status_difference(reported(reply.message<v1::State>()), actual(host)) : reply.reason();
    const Duration now = stage_.world.now();
    if (!difference.empty() && now < deadline)
      return stage_.world.at(now + std::chrono::seconds(1),
                             [this, host, deadline, done] { ask(host, deadline, done); });
    if (!difference.empty()) stage_.experiment.found("status_agrees", now, "the status on " + host + ": " + difference);
    done();
  });
}

ClusterStatus StatusCheck::reported(const v1::State& state) const {
  ClusterStatus status;
  for (const v1::Host& host : state.hosts) status.alive[host.name] = host.state == node::Presence::alive;
  for (const node::ClusterGuest& guest : state.guests)
    if (guest.state == node::Running::running)
      status.guests[stage_.ids.vm.at(guest.uuid)] = {guest.host, guest.restarts};
  return status;
}

ClusterStatus StatusCheck::actual(const std::string& observer) const {
  ClusterStatus status;
  for (const auto& [host, ignored] : stage_.scenario.topology.hosts)
    if (const bool up = stage_.world.is_ready(host); !up || stage_.world.in_contact(observer, host))
      status.alive[host] = up;
  if (const std::string site = edge_site(stage_.scenario, observer); !site.empty())
    std::erase_if(status.alive, [&](const auto& host) { return edge_site(stage_.scenario, host.first) != site; });
  for (const auto& [vm, ignored] : stage_.scenario.vms) {
    const std::string host = stage_.experiment.host_of(vm);
    if (stage_.experiment.is_judged(vm) && (host.empty() || status.alive.contains(host)))
      status.guests[vm] = {host, stage_.experiment.protected_vms().contains(vm)};
  }
  return status;
}

}  // namespace dwcp::scenarios
