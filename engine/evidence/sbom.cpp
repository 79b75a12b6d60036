#include "engine/evidence/formats.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::evidence {

Json sbom(const Sources& sources) {
  std::map<std::string, Json> distinct;
  for (const auto& [host, reported] : sources.hosts)
    for (const Software& software : reported.software) {
      Json& component = distinct[fields::encode(software)];
      for (const auto& [key, value] : {std::pair("type", software.type), std::pair("name", software.name),
                                       std::pair("version", software.version), std::pair("purl", software.purl)})
        if (!value.empty()) component[key] = value;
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
