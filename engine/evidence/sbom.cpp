#include "engine/evidence/formats.hpp"
#include "engine/node/view/calendar.hpp"

namespace dwcp::evidence {

Json sbom(const Sources& sources) {
  std::map<std::string, Json> distinct;
  for (const auto& [host, reported] : sources.hosts)
    for (const Json& software : reported.at("software")) {
      Json& component = distinct[software.dump()];
      for (const char* key : {"type", "name", "version", "purl"})
        if (!software.at(key).get<std::string>().empty()) component[key] = software[key];
      component["properties"].push_back({{"name", "dwcp:host"}, {"value", host}});
    }
  Json components = Json::array();
  for (auto& [key, component] : distinct) components.push_back(std::move(component));
  const Json program{{"type", "application"}, {"name", "dwcp"}, {"version", sources.version}};
  return {{"bomFormat", "CycloneDX"},
          {"specVersion", "1.5"},
          {"version", 1},
          {"metadata", {{"timestamp", node::to_text(sources.created)}, {"component", program}}},
          {"components", components}};
}

}  // namespace dwcp::evidence
