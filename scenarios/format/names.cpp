#include "scenarios/format/names.hpp"

#include "engine/base/printable.hpp"

namespace dwcp::scenarios {
namespace {

constexpr std::size_t name_length_max = 1024;  // bytes

const char* objection_to_name(const std::string& name) {
  if (printable(name) != name) return "has non-printable characters";
  if (name.size() > name_length_max) return "is longer than 1024 bytes";
  if (name.starts_with('/')) return "begins with '/'";
  for (std::size_t at = 0; at <= name.size();) {
    const std::size_t end = std::min(name.find('/', at), name.size());
    if (name.compare(at, end - at, "..") == 0) return "escapes its directory";
    at = end + 1;
  }
  return nullptr;
}

}  // namespace

std::vector<Problem> wrong_names(const Scenario& scenario, const Document& document) {
  std::vector<Problem> problems;
  const auto look = [&](const std::string& pointer, const std::string& name) {
    if (const char* objection = objection_to_name(name))
      problems.push_back(
          {document.position(pointer),
           "the name '" + name + "' " + objection + "; expected letters, digits and hyphens, such as internet/my-wan"});
  };
  const auto look_at_keys = [&](const std::string& pointer, const auto& map) {
    for (const auto& [name, value] : map) look(pointer + "/" + escape_step(name), name);
  };
  const auto look_at_list = [&](const std::string& pointer, const std::vector<std::string>& names) {
    for (std::size_t i = 0; i < names.size(); ++i) look(pointer + "/" + std::to_string(i), names[i]);
  };
  const Topology& topology = scenario.topology;
  look("/name", scenario.name);
  look_at_keys("/topology/hosts", topology.hosts);
  look_at_keys("/vms", scenario.vms);
  look_at_list("/topology/switches", topology.switches);
  look_at_list("/topology/sites", topology.sites);
  for (std::size_t i = 0; i < topology.links.size(); ++i)
    look("/topology/links/" + std::to_string(i) + "/name", topology.links[i].name);
  return problems;
}

}  // namespace dwcp::scenarios
