#include "scenarios/format/agent_keys.hpp"

#include "agent/config.hpp"
#include "config/document.hpp"

namespace dwcp::config {

using scenarios::AgentKeys;

ShapePtr Binding<AgentKeys>::shape() { return detail::mapping_of(Binding<AnyValue>::shape()); }
AgentKeys Binding<AgentKeys>::read(const Json& valid) {
  return {valid.dump(-1, ' ', false, Json::error_handler_t::replace)};
}
std::string Binding<AgentKeys>::show(const AgentKeys&) { return {}; }
void Binding<AgentKeys>::write(const AgentKeys& value, Json& into) { into = Json::parse(value.json); }

}  // namespace dwcp::config

namespace dwcp::scenarios {
namespace {

config::Document part_of_document(const config::Document& whole, const std::string& pointer) {
  config::Document part;
  part.root = whole.root.at(config::Json::json_pointer(pointer));
  part.values[""] = whole.position(pointer);
  for (const auto positions : {&config::Document::values, &config::Document::keys})
    for (const auto& [at, position] : whole.*positions)
      if (at.starts_with(pointer + "/")) (part.*positions)[at.substr(pointer.size())] = position;
  return part;
}

}  // namespace

std::vector<config::Problem> problems_of_agent_keys(const config::Document& scenario) {
  config::Shape shape = agent::agent_file_shape();
  for (config::FieldShape& field : shape.fields) field.required = false;  // the runner provides them
  std::vector<std::string> pointers{"/agent", "/topology/fabric/host/agent"};
  const config::Json hosts = scenario.root.at("topology").value("hosts", config::Json::object());
  for (const auto& host : hosts.items())
    pointers.push_back("/topology/hosts/" + config::escape_step(host.key()) + "/agent");
  std::vector<config::Problem> problems;
  for (const std::string& pointer : pointers) {
    if (!scenario.root.contains(config::Json::json_pointer(pointer))) continue;
    for (const config::Problem& problem : config::problems_of(part_of_document(scenario, pointer), shape))
      problems.push_back({problem.where, "agent: " + problem.text});
  }
  return problems;
}

}  // namespace dwcp::scenarios
