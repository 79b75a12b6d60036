// Scenarios that run with several values of a key.
#include <algorithm>

#include "scenarios/format/load.hpp"

namespace dwcp::scenarios {
namespace {

struct Axis {
  std::string key;
  const std::vector<AnyValue>* values;
  Position where;
};

std::string key_of(const std::string& assignment) { return assignment.substr(0, assignment.find('=')); }

// A place of its own for each value: which of them is wrong.
Position place_of(const Document& document, const std::string& key, std::size_t index) {
  return document.position("/sweep/" + escape_step(key) + "/" + std::to_string(index));
}

Failure bad_sweep(const Position& where, const std::string& what) {
  return {Errc::bad_scenario, to_string(where) + ": sweep: " + what};
}

}  // namespace

Result<std::vector<Scenario>> load_sweep(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  const auto document = load_scenario_document(file, overrides);
  if (!document) return document.error();
  auto base = read_scenario(*document, file);
  if (!base) return base.error();
  if (base->sweep.empty()) return std::vector{std::move(base).value()};

  std::vector<Axis> axes;
  std::size_t points = 1;
  for (const auto& [key, values] : base->sweep) {
    const Position where = document->position("/sweep/" + escape_step(key));
    if (std::ranges::any_of(overrides, [&name = key](const std::string& set) { return key_of(set) == name; })) continue;
    if (values.empty()) return bad_sweep(where, "'" + key + "' has no values");
    if (values.size() > sweep_points_max / points)
      return bad_sweep(where, "more than " + std::to_string(sweep_points_max) + " combinations");
    points *= values.size();
    axes.push_back({key, &values, where});
  }

  std::vector<Scenario> scenarios;
  for (std::size_t point = 0; point < points; ++point) {
    Document varied = *document;
    std::vector<std::string> swept;
    std::size_t rest = point, below = points;
    for (const Axis& axis : axes) {
      below /= axis.values->size();
      const std::size_t index = rest / below;
      rest %= below;
      const Position where = place_of(*document, axis.key, index);
      const std::string& text = (*axis.values)[index].text;
      if (auto applied = apply_override(varied, axis.key + "=" + text, &where); !applied)
        return Failure(Errc::bad_scenario, applied.error().detail);
      swept.push_back(axis.key + "=" + text);
    }
    auto scenario = read_scenario(varied, file);
    if (!scenario) return scenario.error();
    scenario->swept = std::move(swept);
    scenarios.push_back(std::move(*scenario));
  }
  // A key is not a mistake if the sweep is what gives it an effect.
  std::vector<std::string> common = scenarios.front().warnings;
  for (const Scenario& scenario : scenarios)
    std::erase_if(common,
                  [&](const std::string& warning) { return std::ranges::count(scenario.warnings, warning) == 0; });
  for (Scenario& scenario : scenarios)
    std::erase_if(scenario.warnings, [&](const std::string& warning) {
      return std::ranges::count(base->warnings, warning) > 0 && std::ranges::count(common, warning) == 0;
    });
  return scenarios;
}

}  // namespace dwcp::scenarios
