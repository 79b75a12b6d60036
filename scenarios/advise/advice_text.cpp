#include "scenarios/advise/advice_text.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "engine/base/printable.hpp"
#include "reports/analysis_json.hpp"
#include "reports/analysis_text.hpp"
#include "reports/answer.hpp"
#include "scenarios/runner/shell_words.hpp"

namespace dwcp::advice {
namespace {

using AdviceJson = nlohmann::ordered_json;
using reports::Ink;
using reports::pad_left;
using reports::pad_right;

std::string command_for(const Advice& advice, const Change& change) {
  std::string command = "dwcp run " + scenarios::shell_quoted(advice.base.file);
  for (const auto* overrides : {&advice.base.overrides, &change.overrides})
    for (const std::string& one : *overrides) command += " --set " + scenarios::shell_quoted(one);
  return command;
}

class AdviceView {
 public:
  AdviceView(const Advice& advice, const reports::Style& style) : advice_(advice), style_(style) {}

  std::string render() {
    const reports::Answer answer = reports::answer_of(advice_.base);
    text_ = "\n";
    line(advice_.base.scenario + ": " + answer.text + (answer.problem.empty() ? "" : "; " + answer.problem), Ink::bold);
    if (advice_.deadline) deadline();
    text_ += reports::render_limits(advice_.base, style_);
    ranking();
    text_ += reports::render_assumptions(advice_.base, style_);
    if (advice_.smallest) command("To meet the deadline:", advice_.smallest->change);
    for (const Trial& trial : advice_.trials)
      if (trial.usable && !(advice_.smallest && advice_.smallest->change.overrides == trial.change.overrides))
        command("To try " + trial.change.title + ":", trial.change);
    return text_ + "\n";
  }

 private:
  void line(const std::string& text, Ink ink = Ink::plain, const std::string& margin = "  ") {
    for (const std::string& part : reports::wrap(printable(text), style_.width - 2 - margin.size()))
      text_ += margin + paint(style_, ink, part) + "\n";
  }

  static std::string with_time(const Trial& trial) {
    return trial.change.title + " (" + to_string(trial.outcome.time) + ")";
  }

  void deadline() {
    const std::string name = "the deadline of " + to_string(*advice_.deadline);
    if (advice_.meets_deadline) return line("✓ It meets " + name + " as it is.", Ink::good);
    if (!advice_.smallest) return line("✗ None of the changes below meets " + name + ".", Ink::bad);
    line("The smallest change that meets " + name + ": " + with_time(*advice_.smallest) + ".");
    if (advice_.smallest_unstaged) line("Without advance notice: " + with_time(*advice_.smallest_unstaged) + ".");
  }

  void ranking() {
    const std::size_t width = std::min<std::size_t>(style_.width, 100) - 32;
    text_ += "\n  " +
             paint(style_, Ink::dim,
                   pad_right("change", width) + pad_left("gain", 7) + pad_left("time", 10) + pad_left("downtime", 11)) +
             "\n";
    for (const Trial& trial : advice_.trials) {
      std::string figures = !trial.usable ? pad_left("–", 7)
                                          : pad_left(std::to_string(std::lround(100 * trial.gain)) + " %", 7) +
                                                pad_left(to_string(trial.outcome.time), 10) +
                                                pad_left(to_string(trial.outcome.downtime), 11);
      for (const std::string& part : reports::wrap(printable(trial.change.title), width))
        text_ += "  " + (figures.empty() ? part : pad_right(part, width) + std::exchange(figures, "")) + "\n";
      if (!trial.outcome.problem.empty()) line(trial.outcome.problem, Ink::bad, "    ");
      if (trial.usable && trial.change.lead > Duration(0))
        line("in total " + to_string(trial.change.lead + trial.outcome.time) + ", and " +
                 to_string(trial.outcome.time) + " from the order",
             Ink::dim, "    ");
      if (!trial.change.caveat.empty()) line(trial.change.caveat, Ink::dim, "    ");
    }
  }

  void command(const std::string& purpose, const Change& change) {
    constexpr std::size_t overrides_shown_max = 12;
    text_ += "\n";
    line(purpose);
    text_ += "    " +
             (change.overrides.size() > overrides_shown_max ? "see its overrides in dwcp advise --json"
                                                            : printable(command_for(advice_, change))) +
             "\n";
  }

  const Advice& advice_;
  const reports::Style& style_;
  std::string text_;
};

AdviceJson trial_json(const Advice& advice, const std::optional<Trial>& trial) {
  if (!trial) return nullptr;
  const auto figure = [&](auto value) { return trial->usable ? AdviceJson(value) : AdviceJson(); };
  AdviceJson levers = AdviceJson::array();
  for (const Lever lever : trial->change.levers) levers.push_back(name_of(lever));
  return {{"title", trial->change.title},
          {"levers", levers},
          {"gain", figure(trial->gain)},
          {"time_s", figure(to_seconds(trial->outcome.time))},
          {"total_time_s", figure(to_seconds(trial->change.lead + trial->outcome.time))},
          {"downtime_s", figure(to_seconds(trial->outcome.downtime))},
          {"bytes_wire", figure(trial->outcome.wire.value)},
          {"problem", trial->outcome.problem},
          {"caveat", trial->change.caveat},
          {"upper_bound", trial->change.upper_bound},
          {"overrides", trial->change.overrides},
          {"command", command_for(advice, trial->change)}};
}

}  // namespace

std::string advice_text(const Advice& advice, const reports::Style& style) {
  return AdviceView(advice, style).render();
}

std::string advice_json(const Advice& advice) {
  AdviceJson json{{"scenario", advice.base.scenario}, {"seed", advice.base.seed}};
  reports::write_analysis(advice.base, json);
  for (const char* list : {"assumptions", "limits", "changes"}) json.emplace(list, AdviceJson::array());
  for (const Trial& trial : advice.trials) json["changes"].push_back(trial_json(advice, trial));
  if (advice.deadline)
    json["deadline"] = {{"time_s", to_seconds(*advice.deadline)},
                        {"met", advice.meets_deadline},
                        {"smallest", trial_json(advice, advice.smallest)},
                        {"smallest_unstaged", trial_json(advice, advice.smallest_unstaged)}};
  return json.dump(2, ' ', false, AdviceJson::error_handler_t::replace) + "\n";
}

}  // namespace dwcp::advice
