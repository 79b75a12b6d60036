#include "scenarios/runner/sim_series.hpp"

#include <algorithm>
#include <numeric>

#include "scenarios/runner/result_folder.hpp"

namespace dwcp::scenarios {
namespace {

// The timeline cannot hold all links of a large topology. Links between switches come first, then those of named
// destinations, then those of sources.
std::vector<std::size_t> links_by_interest(const Scenario& scenario) {
  constexpr std::size_t series_per_link = 6;
  std::vector<std::size_t> order(scenario.topology.links.size());
  std::iota(order.begin(), order.end(), 0);
  if (order.size() * series_per_link <= reports::Timeline::series_of_kind_max) return order;
  std::map<std::string, int> interest;
  for (const std::string& name : scenario.topology.switches) interest[name] = 3;
  for (const Event& event : scenario.events) {
    if (const auto* migrate = event.as<MigrateEvent>()) {
      interest[migrate->to] = 2;
      interest.emplace(scenario.vms.at(migrate->vm).host, 1);
    } else if (const auto* evacuate = event.as<EvacuateEvent>()) {
      for (const std::string& host : evacuate->to) interest[host] = 2;
      for (const std::string& host : evacuate->emptied) interest.emplace(host, 1);
    }
  }
  std::ranges::stable_sort(order, std::greater(), [&](std::size_t link) {
    const auto& ends = scenario.topology.links[link].between;
    return std::min(interest[ends.front()], interest[ends.back()]);
  });
  return order;
}

}  // namespace

void SimSeries::watch(const std::vector<sim::Link*>& links, Experiment& experiment) {
  load_.emplace(job_.scenario, links, experiment);
  if (!job_.timeline) return;
  experiment.keep_series(progress_);
  for (const std::size_t i : links_by_interest(job_.scenario)) {
    const std::vector<std::string>& ends = job_.scenario.topology.links[i].between;
    links_.watch(*links[i], ends.front(), ends.back());
  }
}

void SimSeries::write(Duration now) {
  links_.finish(now);
  if (job_.timeline) write_timeline(job_.folder, timeline_);
}

}  // namespace dwcp::scenarios
