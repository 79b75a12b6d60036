#include "scenarios/format/known_names.hpp"

#include <algorithm>

#include "engine/archive/url.hpp"
#include "engine/base/wildcard.hpp"
#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/table.hpp"

namespace dwcp::scenarios {
namespace {

using Names = std::vector<std::string>;

Names names_of(const Scenario& scenario, const std::string& kind) {
  const Topology& topology = scenario.topology;
  Names names;
  if (kind == a_site) return topology.sites;
  if (kind == a_host_or_site) names = topology.sites;
  if (kind == a_vm)
    for (const auto& [name, vm] : scenario.vms) names.push_back(name);
  if (kind == a_link)
    for (const Link& link : topology.links) names.push_back(link.name);
  if (kind == a_host || kind == some_hosts || kind == a_node || kind == a_host_or_site)
    for (const auto& [name, host] : topology.hosts) names.push_back(name);
  if (kind == a_node) names.insert(names.end(), topology.switches.begin(), topology.switches.end());
  return names;
}

std::string joined(const Names& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "none" : text;
}

}  // namespace

std::vector<Problem> unknown_names(const Scenario& scenario, const Document& document) {
  std::vector<Problem> problems;
  std::map<std::string, Names> known;
  const auto look = [&](const std::string& pointer, const Json& value, const Shape& shape) {
    if (shape.stands_for.empty() || shape.stands_for == a_time_of_day) return;
    const auto [names, is_new] = known.try_emplace(shape.stands_for);
    if (is_new) names->second = names_of(scenario, shape.stands_for);
    const auto name = value.get<std::string>();
    const bool many = shape.stands_for == some_hosts;
    if (std::ranges::find(names->second, name) != names->second.end()) return;
    if (shape.stands_for == a_link && name == "all") return;
    if (shape.stands_for == a_host_or_site && archive::is_url(name)) return;  // the agent checks buckets
    const auto fits = [&](const std::string& one) { return fits_pattern(name, one); };
    const std::string kind = many ? a_host : shape.stands_for;
    if ((many || kind == a_node || kind == a_link) && is_pattern(name)) {
      if (std::ranges::none_of(names->second, fits))
        problems.push_back({document.position(pointer), "no " + kind + " matches '" + name + "'"});
      return;
    }
    const std::string guess = nearest(name, names->second);
    problems.push_back({document.position(pointer), "there is no " + kind + " '" + name + "'" +
                                                        (guess.empty() ? "; there are: " + joined(names->second)
                                                                       : "; did you mean '" + guess + "'?")});
  };
  walk(document.root, scenario_shape(), look);
  return problems;
}

}  // namespace dwcp::scenarios
