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

bool is_without_effect(const std::string& warning, const std::string& place) {
  return warning.starts_with(place + ": '") && warning.find("' has no effect ") != std::string::npos;
}

Failure bad_sweep(const Position& where, const std::string& what) {
  return {Errc::bad_scenario, to_string(where) + ": sweep: " + what};
}

// A swept key is a mistake if no combination gives it an effect.
Result<void> check_axes(const std::vector<Axis>& axes, const Document& document, const std::vector<Scenario>& points) {
  for (const Axis& axis : axes) {
    std::set<std::string> places;
    for (std::size_t i = 0; i < axis.values->size(); ++i) places.insert(to_string(place_of(document, axis.key, i)));
    const auto about_axis = [&](const std::string& warning) {
      return std::ranges::any_of(places, [&](const std::string& place) { return is_without_effect(warning, place); });
    };
    if (std::ranges::all_of(points, [&](const Scenario& one) { return std::ranges::any_of(one.warnings, about_axis); }))
      return Failure(Errc::bad_scenario, *std::ranges::find_if(points.front().warnings, about_axis));
  }
  return {};
}

// If no override has an effect, the run would only repeat the file's. Beside one that has, it stays a warning: together
// they may be one combination of a script's sweep.
Result<void> check_overrides(const std::vector<Scenario>& points) {
  std::string problem;
  for (const std::string& set : points.front().overrides) {
    const auto about_it = [&](const std::string& warning) { return is_without_effect(warning, "--set " + set); };
    if (!std::ranges::all_of(points, [&](const Scenario& one) { return std::ranges::any_of(one.warnings, about_it); }))
      return {};
    problem = *std::ranges::find_if(points.front().warnings, about_it);
  }
  if (!problem.empty()) return Failure(Errc::bad_scenario, problem);
  return {};
}

// `dwcp scenario show` expands the anchors, and its output must remain a valid scenario.
void drop_variants_of_lost_anchors(Scenario& scenario) {
  if (!scenario.document->anchor_uses.empty()) return;
  const auto sets_anchor = [](const auto& variant) {
    return std::ranges::any_of(variant.second, [](const auto& setting) { return setting.first.starts_with("x-"); });
  };
  if (std::erase_if(scenario.range, sets_anchor) > 0)
    scenario.warnings.push_back(to_string(scenario.document->position("/range")) +
                                ": variants of 'range' that set x- keys are not run, because nothing uses an anchor");
}

Result<std::vector<Scenario>> load_points(const std::filesystem::path& file,
                                          const std::vector<std::string>& overrides) {
  const auto document = load_scenario_document(file, overrides);
  if (!document) return document.error();
  auto base = read_scenario(*document, file);
  if (!base) return base.error();
  base->document = std::make_shared<const Document>(*document);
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
    scenario->document = base->document;
    scenarios.push_back(std::move(*scenario));
  }
  if (auto checked = check_axes(axes, *document, scenarios); !checked) return checked.error();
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

}  // namespace

Result<std::vector<std::vector<Scenario>>> load_sweeps(const std::vector<std::filesystem::path>& files,
                                                       const std::vector<std::string>& overrides) {
  std::vector<std::vector<Scenario>> sweeps;
  for (const std::filesystem::path& file : files) {
    auto points = load_points(file, overrides);
    if (!points) return points.error();
    for (Scenario& scenario : *points) drop_variants_of_lost_anchors(scenario);
    sweeps.push_back(std::move(*points));
  }
  const auto has_no_effect = [](const std::vector<Scenario>& points) { return !check_overrides(points); };
  if (!sweeps.empty() && std::ranges::all_of(sweeps, has_no_effect)) return check_overrides(sweeps.front()).error();
  for (const std::vector<Scenario>& points : sweeps) {
    const Scenario& first = points.front();
    for (const auto& [variant, values] : first.range)
      if (const auto varied = with_overrides(first, overrides_of_variant(first, variant)); !varied)
        return Failure(Errc::bad_scenario, to_string(first.document->position("/range/" + escape_step(variant))) +
                                               ": range '" + variant + "': " + varied.error().detail);
  }
  return sweeps;
}

Result<std::vector<Scenario>> load_sweep(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  auto sweeps = load_sweeps({file}, overrides);
  if (!sweeps) return sweeps.error();
  return std::move(sweeps->front());
}

Result<Scenario> with_overrides(const Scenario& scenario, const std::vector<std::string>& overrides) {
  const auto document = std::make_shared<Document>(*scenario.document);
  for (const auto* assignments : {&scenario.swept, &overrides})
    for (const std::string& assignment : *assignments) {
      if (auto applied = apply_override(*document, assignment); !applied)
        return Failure(Errc::bad_scenario, applied.error().detail);
      document->overrides.push_back(assignment);
    }
  auto varied = read_scenario(*document, scenario.file);
  if (varied) varied->document = document;
  return varied;
}

std::vector<std::string> overrides_of_variant(const Scenario& scenario, const std::string& variant) {
  std::vector<std::string> overrides;
  for (const auto& [key, value] : scenario.range.at(variant)) {
    const auto overlaps = [path = key + "."](const std::string& set) {
      return path.starts_with(key_of(set) + ".") || (key_of(set) + ".").starts_with(path);
    };
    if (std::ranges::none_of(scenario.overrides, overlaps) && std::ranges::none_of(scenario.swept, overlaps))
      overrides.push_back(key + "=" + value.text);
  }
  return overrides;
}

}  // namespace dwcp::scenarios
