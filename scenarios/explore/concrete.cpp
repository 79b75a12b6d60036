#include "scenarios/explore/concrete.hpp"

#include "scenarios/format/table.hpp"
#include "scenarios/runner/fault_plan.hpp"

namespace dwcp::config {

DWCP_TABLE(scenarios::Fault);

}  // namespace dwcp::config

namespace dwcp::scenarios {
namespace {

// A file that is named relative to the scenario's: what is written may lie elsewhere.
void make_absolute(Json& item, const char* key, const Scenario& scenario) {
  if (item.contains(key))
    item[key] = std::filesystem::absolute(scenario.file.parent_path() / item[key].get<std::string>())
                    .lexically_normal()
                    .string();
}

Json faults_of(const Json& faults, const Scenario& scenario, std::uint64_t seed) {
  const auto meant = explicit_faults(scenario, seed);
  Json list = Json::array();
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (scenario.faults[i].as<RandomFaults>())
      for (const Fault& fault : meant[i]) table_of<Fault>().write(fault, list.emplace_back());
    else
      list.push_back(faults[i]);
  }
  return list;
}

}  // namespace

Json concrete_document(const Document& document, const Scenario& scenario, std::uint64_t seed) {
  Json root = document.root;
  root["seed"] = seed;
  root.erase("repeat");
  if (root.contains("faults")) root["faults"] = faults_of(root["faults"], scenario, seed);
  for (const char* key : {"events", "faults"})
    if (root.contains(key)) root[key] = written_out(std::move(root[key]), *scenario_shape().field(key)->shape);
  if (Json& topology = root["topology"]; topology.contains("links")) {
    Json links = Json::array();
    for (const Link& link : scenario.topology.links) {
      if (!link.entry) continue;
      Json& one = links.emplace_back(topology["links"][*link.entry]);
      one["name"] = link.name;
      one["between"] = link.between;
      make_absolute(one, "trace", scenario);
    }
    topology["links"] = std::move(links);
  }
  for (auto& [name, vm] : root["vms"].items()) {
    make_absolute(vm, "image", scenario);
    if (vm.contains("dirty")) make_absolute(vm["dirty"], "trace", scenario);
  }
  return root;
}

std::optional<Scenario> scenario_of(const Json& document, const std::filesystem::path& file) {
  Document whole;
  whole.root = document;
  auto scenario = read_scenario(whole, file);
  if (!scenario) return std::nullopt;
  return std::move(*scenario);
}

}  // namespace dwcp::scenarios
