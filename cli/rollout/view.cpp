#include "cli/rollout/view.hpp"

#include <algorithm>
#include <map>

namespace dwcp::cli {
namespace {

std::string spaced(std::string name) {
  std::ranges::replace(name, '_', ' ');
  return name;
}

std::string rollout_row(const OrderedJson& rollout, const OrderedJson& host, const std::string& text) {
  std::size_t width = 0;
  for (const OrderedJson& one : part_of(rollout, "hosts"))
    width = std::max(width, reports::columns(exact_text(one, "name")));
  return "  stage " + std::to_string(whole_of(host, "stage")) + "  " +
         reports::pad_right(text_of(host, "name"), width) + "  " + text + "\n";
}

std::string host_progress(const OrderedJson& host) {
  const std::map<std::string, std::string> steps{{"drain", "draining"},
                                                 {"hook", "hook and return"},
                                                 {"doctor", "health check"},
                                                 {"trial", "trial migration"},
                                                 {"release", "leaving maintenance"}};
  if (const auto step = steps.find(text_of(host, "step")); step != steps.end()) return step->second;
  const std::string slower =
      "; trial took " + std::to_string(whole_of(host, "slowdown_percent")) + " % longer than before";
  std::map<std::string, std::string> trials{{"no_guest", "; no trial was possible"},
                                            {"passed", "; trial passed"},
                                            {"as_fast", "; timed trial passed"},
                                            {"slower", slower},
                                            {"inconclusive", slower}};
  return spaced(text_of(host, "state")) + trials[text_of(host, "trial")];
}

}  // namespace

std::string render_rollout_plan(const OrderedJson& rollout) {
  std::map<std::string, unsigned> by_host, by_guest;
  for (const OrderedJson& move : part_of(rollout, "moves")) {
    ++by_host[exact_text(move, "from")];
    ++by_guest[exact_text(move, "uuid")];
  }
  const std::string obstacle = text_of(rollout, "reason");
  std::string text = "Rollout of hook '" + text_of(rollout, "hook") + "'\n";
  for (const OrderedJson& host : part_of(rollout, "hosts")) {
    const unsigned guests = by_host[exact_text(host, "name")];
    text += rollout_row(rollout, host,
                        guests == 0 ? "-" : std::to_string(guests) + (guests == 1 ? " guest" : " guests") + " to move");
  }
  if (!obstacle.empty()) return text + "It cannot start: " + obstacle + "\n";
  const auto repeated = std::ranges::count_if(by_guest, [](const auto& entry) { return entry.second > 1; });
  text += "Migrations: " + std::to_string(part_of(rollout, "moves").size()) +
          ", plus trials. Guests that move more than once: " + std::to_string(repeated) + ".\n";
  if (const std::string window = text_of(rollout, "window"); !window.empty()) text += "Window: " + window + "\n";
  if (text_of(rollout, "rollback_hook").empty()) text += "Without --rollback-hook, a bad release pauses the rollout.\n";
  return text;
}

std::string render_rollout_hosts(const OrderedJson& rollout, const OrderedJson& before) {
  std::map<std::string, std::string> shown;
  for (const OrderedJson& host : part_of(before, "hosts")) shown[exact_text(host, "name")] = host_progress(host);
  std::string text;
  for (const OrderedJson& host : part_of(rollout, "hosts"))
    if (const std::string now = host_progress(host); now != shown[exact_text(host, "name")])
      text += rollout_row(rollout, host, now);
  return text;
}

std::string render_rollout_state(const OrderedJson& rollout, const reports::Style& style) {
  const std::string state = text_of(rollout, "state"), reason = text_of(rollout, "reason");
  const bool is_done = state == "completed" || state == "finalized";
  std::string text =
      "Rollout " + std::to_string(whole_of(rollout, "id")) + " is " +
      reports::paint(style, is_done || state == "running" ? reports::Ink::good : reports::Ink::bad, spaced(state));
  if (!is_done)
    text += " at stage " + std::to_string(whole_of(rollout, "stage")) + " of " +
            std::to_string(whole_of(rollout, "stages"));
  text += (reason.empty() ? "" : ": " + reason) + "\n";
  if (const std::string cause = text_of(rollout, "rollback_cause"); !cause.empty())
    text += "  Cause of the rollback: " + cause + "\n";
  if (state == "paused") text += "  Next: dwcp rollout --resume [--skip HOST], --roll-back or --cancel\n";
  if (state == "completed") text += "  Next: dwcp rollout --finalize; until then, --roll-back is possible\n";
  if (state == "finalized") text += "  The cluster version is " + text_of(rollout, "cluster_version") + "\n";
  return text;
}

}  // namespace dwcp::cli
