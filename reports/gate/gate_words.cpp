#include "reports/gate/gate_words.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "reports/compare/figure_text.hpp"

namespace dwcp::reports {
namespace {

std::string plural(std::size_t n, const char* one, const char* many) {
  return std::to_string(n) + " " + (n == 1 ? one : many);
}

}  // namespace

std::string tolerance_text(const FigureCheck& f) {
  if (!f.limit.gated) return "not gated";
  const double share = f.baseline == 0 ? 0 : f.limit.allowed / std::abs(f.baseline);
  if (f.limit.allowed == 0) return "no change allowed";
  const char* sign = f.limit.both_ways ? "±" : f.limit.good == Good::higher ? "-" : "+";
  char percent[32] = "";
  if (share > 0) std::snprintf(percent, sizeof percent, " (%s%.3g %%)", sign, 100 * share);
  if (f.limit.both_ways) return "may change by " + metric_text(f.metric, f.limit.allowed) + percent;
  return "limit " + metric_text(f.metric, f.limit.value) + percent;
}

std::string figure_words(const FigureCheck& f) {
  if (f.outcome == FigureOutcome::gone)
    return f.metric + " is missing; the baseline has " + metric_text(f.metric, f.baseline);
  return f.metric + " " + metric_text(f.metric, f.baseline) + " -> " + metric_text(f.metric, f.value) + " (" +
         change_text(f.baseline, f.value) + "), " + tolerance_text(f);
}

std::string drift_words(const DriftCheck& d) {
  char limit[32];
  std::snprintf(limit, sizeof limit, "%g %%", 100 * drift_limit);
  return "over " + std::to_string(d.scenarios) + " scenarios " + d.metric + " changed by " + change_text(1, d.ratio) +
         ", limit " + limit;
}

std::string scenario_words(const ScenarioCheck& s) {
  const std::string changed = s.file_changed ? "; the scenario file changed since the baseline was recorded" : "";
  switch (s.outcome) {
    case ScenarioOutcome::run_failed:
      return "the run did not pass: " + s.detail + changed;
    case ScenarioOutcome::not_run:
      return "in the baseline, but has no result";
    case ScenarioOutcome::not_recorded:
      return "has a result, but is not in the baseline";
    case ScenarioOutcome::scenario_changed:
      return "the scenario file changed since the baseline was recorded: its metrics are not comparable";
    default:
      return plural(s.count(FigureOutcome::regression) + s.count(FigureOutcome::gone), "metric is", "metrics are") +
             " beyond the limit" + changed;
  }
}

std::string gate_summary(const GateResult& r) {
  const std::size_t worse = r.figures(FigureOutcome::regression) + r.figures(FigureOutcome::gone);
  const auto slower = static_cast<std::size_t>(
      std::ranges::count(r.wall, WallOutcome::regression, [](const WallCheck& w) { return w.outcome; }));
  const auto faster = static_cast<std::size_t>(
      std::ranges::count(r.wall, WallOutcome::improvement, [](const WallCheck& w) { return w.outcome; }));
  std::string wrong;
  const auto add = [&](std::size_t n, const char* one, const char* many) {
    if (n > 0) wrong += (wrong.empty() ? "" : ", ") + plural(n, one, many);
  };
  add(r.count(ScenarioOutcome::run_failed), "run failed", "runs failed");
  add(worse, "regression", "regressions");
  add(static_cast<std::size_t>(
          std::ranges::count(r.drift, DriftOutcome::regression, [](const DriftCheck& d) { return d.outcome; })),
      "metric worse overall", "metrics worse overall");
  add(slower, "slower by the wall clock", "slower by the wall clock");
  add(r.count(ScenarioOutcome::not_run), "scenario was not run", "scenarios were not run");
  add(r.count(ScenarioOutcome::not_recorded), "scenario is not in the baseline", "scenarios are not in the baseline");
  add(r.count(ScenarioOutcome::scenario_changed), "scenario changed", "scenarios changed");
  std::string text = wrong;
  if (!wrong.empty() && (r.gated() > 0 || !r.wall.empty())) text += "; ";
  if (r.gated() > 0)
    text += std::to_string(r.gated() - worse) + (wrong.empty() ? "" : " of " + std::to_string(r.gated())) +
            " metrics within their limits, " + plural(r.scenarios.size(), "run", "runs");
  if (r.gated() > 0 && std::ranges::any_of(r.scenarios, [](const ScenarioCheck& s) { return !s.elsewhere.empty(); }))
    text += " (wider limits: other compiler or libraries)";
  const std::size_t better = r.figures(FigureOutcome::improvement);
  if (better > 0) text += ", " + plural(better, "improved beyond it", "improved beyond them");
  if (!r.wall.empty())
    text += (r.gated() == 0 ? "" : "; ") + plural(r.wall.size(), "wall-clock series", "wall-clock series") +
            (faster > 0 ? ", " + std::to_string(faster) + " faster" : "");
  return text;
}

std::optional<GateHint> gate_hint(const GateResult& r) {
  const std::string update = "dwcp gate --baseline " + (r.baselines.size() == 1 ? r.baselines.front() : "FOLDER") +
                             " RESULTS --update --why \"...\"";
  const bool better =
      r.figures(FigureOutcome::improvement) > 0 ||
      std::ranges::any_of(r.drift, [](const DriftCheck& d) { return d.outcome == DriftOutcome::improvement; });
  if (r.scenarios.empty()) return std::nullopt;
  if (r.count(ScenarioOutcome::run_failed) > 0) return std::nullopt;  // a failure is no figure to record
  if (r.regressed()) return GateHint{"If this is intended, update the baseline with a reason:", update};
  if (r.incomplete())
    return GateHint{"Record the current results:",
                    update + (r.count(ScenarioOutcome::not_run) > 0 ? " --drop-missing" : "")};
  if (better) return GateHint{"Update the baseline to protect the improvement:", update};
  return std::nullopt;
}

}  // namespace dwcp::reports
