#include "reports/analysis_text.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <ranges>
#include <utility>

#include "engine/base/printable.hpp"
#include "reports/answer.hpp"

namespace dwcp::reports {
namespace {

std::string summary_line(const std::string& text, const Style& style, Ink ink = Ink::plain) {
  std::string lines;
  for (const std::string& line : wrap(printable(text), style.width - 4)) lines += "  " + paint(style, ink, line) + "\n";
  return lines;
}

std::string over_downtime(const Result& result, const Style& style) {
  constexpr std::size_t named_max = 3;
  std::vector<const MigrationResult*> over;
  for (const MigrationResult& m : result.migrations)
    if (m.exceeded_downtime()) over.push_back(&m);
  if (over.empty()) return "";
  std::ranges::stable_sort(over, std::greater(), &MigrationResult::downtime);
  std::string text = "! over the downtime limit: ";
  for (const MigrationResult* m : over | std::views::take(named_max))
    text += (m == over.front() ? "" : ", ") + m->vm + " (" + dwcp::to_string(m->downtime) + " of " +
            dwcp::to_string(m->downtime_wanted) + ")";
  if (over.size() > named_max) text += " and " + std::to_string(over.size() - named_max) + " more";
  return summary_line(text, style, Ink::bad);
}

std::string alternative_rows(const Result& result, const Style& style) {
  if (result.alternatives.empty()) return "";
  const auto row = [](const std::string& name, const std::array<std::string, 4>& figures) {
    std::string text = "  " + pad_right(cut(printable(name), 23), 23);
    for (std::size_t i = 0; i < figures.size(); ++i) text += pad_left(figures[i], i == 1 ? 8 : i == 3 ? 13 : 10);
    return text + "\n";
  };
  const Alternative own = alternative_of(result, "", "this run", "");
  std::string text = "\n" + paint(style, Ink::dim, row("", {"time", "ratio", "downtime", "on the wire"}));
  const auto add = [&](const Alternative& one) {
    const bool timed = one.time > Duration(0), comparable = timed && own.time > Duration(0) && one.problem.empty();
    const std::string ratio = comparable ? std::format("{:.2f} ×", to_seconds(one.time) / to_seconds(own.time)) : "–";
    text += row(one.kind == "qemu" ? one.about : one.name,
                {timed ? dwcp::to_string(one.time) : "–", ratio, timed ? dwcp::to_string(one.downtime) : "–",
                 dwcp::to_string(one.wire)});
    if (&one != &own && !one.problem.empty()) text += summary_line("✗ " + one.problem, style, Ink::bad);
  };
  add(own);
  std::ranges::for_each(result.alternatives, add);
  return text;
}

}  // namespace

std::string render_answer(const Result& result, const Style& style) {
  const Answer answer = answer_of(result);
  const std::string over = over_downtime(result, style);
  // One migration's own block starts with its time.
  if (answer.time == Duration(0) || (result.migrations.size() == 1 && answer.what == "migration"))
    return (over.empty() ? "" : "\n" + over) + alternative_rows(result, style);
  std::string text =
      "\n" + summary_line(answer.text + (answer.problem.empty() ? "" : "; " + answer.problem), style, Ink::bold);
  if (const std::string limits = limits_text(copy_limits(result)); !limits.empty())
    text += summary_line("limited by " + limits, style);
  return text + over + alternative_rows(result, style);
}

std::string render_limits(const Result& result, const Style& style) {
  if (result.limits.empty()) return "";
  std::string text =
      "\n  " + paint(style, Ink::dim, pad_right("phase", 13) + pad_left("mean", 9) + "  limited by") + "\n";
  for (auto first = result.limits.begin(); first != result.limits.end();) {
    const auto end =
        std::find_if(first, result.limits.end(), [&](const auto& one) { return one.phase != first->phase; });
    Duration all{0};
    for (auto one = first; one != end; ++one) all += one->time;
    std::vector<LimitShare> shares;
    for (auto one = first; one != end; ++one)
      shares.push_back({one->limit, one->where, to_seconds(one->time) / std::max(to_seconds(all), 1e-9)});
    std::string label = pad_right(first->phase, 13) +
                        pad_left(dwcp::to_string(all / std::max<std::int64_t>(std::ssize(result.migrations), 1)), 9);
    for (const std::string& line : wrap(printable(limits_text(shares)), style.width - 28))
      text += "  " + std::exchange(label, std::string(22, ' ')) + "  " + line + "\n";
    first = end;
  }
  return text;
}

std::string render_assumptions(const Result& result, const Style& style) {
  constexpr std::size_t assumptions_shown_max = 12;
  if (result.assumptions.empty()) return "";
  std::string text = "\n";
  for (const std::string& one : result.assumptions | std::views::take(assumptions_shown_max))
    text += summary_line("– " + one, style);
  if (result.assumptions.size() > assumptions_shown_max)
    text += summary_line("– and " + std::to_string(result.assumptions.size() - assumptions_shown_max) + " more", style);
  return text;
}

}  // namespace dwcp::reports
