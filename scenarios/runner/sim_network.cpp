#include "scenarios/runner/sim_network.hpp"

#include "scenarios/format/fidelity.hpp"
#include "scenarios/runner/sim_links.hpp"

namespace dwcp::scenarios {
namespace {

struct TraceStep {
  sim::World& world;
  const Link& traced;
  sim::Link& link;
  std::function<void(BitRate)> on_rate;
  std::size_t sample = 0;
  Duration lap_began{0};

  void schedule() const { world.at(TimePoint(lap_began + traced.samples[sample].at), *this); }
  void operator()() {
    const BitRate rate = std::min(traced.rate, traced.samples[sample].rate);
    link.set_rate(rate, sim::Direction::both);
    on_rate(rate);
    sample = (sample + 1) % traced.samples.size();
    if (sample == 0) lap_began += length_of(traced.samples);
    schedule();
  }
};

}  // namespace

sim::HostOptions machine_options(const Scenario& scenario, const Host& host) {
  sim::HostOptions options{
      .cores = host.cores, .rdma = host.rdma, .transport_cost = host.transport_cost, .fleet = is_fleet(scenario)};
  options.cpu_speed = host.cpu_speed;
  if (host.sync) options.disk.sync = *host.sync;
  return options;
}

std::vector<sim::Link*> add_network(sim::World& world, const Topology& topology, const MachineOfHost& machine) {
  std::map<std::string, sim::Machine*> switches;
  for (const std::string& name : topology.switches) switches.emplace(name, &world.add_router(name));
  const auto node = [&](const std::string& name) -> sim::Machine& {
    const auto found = switches.find(name);
    return found == switches.end() ? machine(name) : *found->second;
  };
  std::vector<sim::Link*> links;
  for (const Link& link : topology.links) {
    sim::LinkOptions options(wire_of(link));
    options.cost = link.cost;
    links.push_back(&world.add_link(node(link.between.front()), node(link.between.back()), options, link.name));
  }
  return links;
}

void follow_trace(sim::World& world, const Link& traced, sim::Link& link, std::function<void(BitRate)> on_rate) {
  if (!traced.samples.empty()) TraceStep{world, traced, link, std::move(on_rate)}.schedule();
}

}  // namespace dwcp::scenarios
