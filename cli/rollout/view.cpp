#include "cli/rollout/view.hpp"

#include <algorithm>
#include <map>

#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

std::string spaced(std::string name) {
  std::ranges::replace(name, '_', ' ');
  return name;
}

std::string rollout_row(const api::v1::Rollout& rollout, const api::v1::RolloutHost& host, const std::string& text) {
  std::size_t width = 0;
  for (const api::v1::RolloutHost& one : rollout.hosts) width = std::max(width, reports::columns(one.name));
  return "  stage " + std::to_string(host.stage) + "  " + reports::pad_right(printable(host.name), width) + "  " +
         text + "\n";
}

std::string host_progress(const api::v1::RolloutHost& host) {
  const std::map<std::string, std::string> steps{{"drain", "draining"},
                                                 {"hook", "hook and return"},
                                                 {"doctor", "health check"},
                                                 {"trial", "trial migration"},
                                                 {"release", "leaving maintenance"}};
  if (const auto step = steps.find(fields::word(host.step)); step != steps.end()) return step->second;
  const std::string slower = "; trial took " + std::to_string(host.slowdown_percent) + " % longer than before";
  std::map<std::string, std::string> trials{{"no_guest", "; no trial was possible"},
                                            {"passed", "; trial passed"},
                                            {"as_fast", "; timed trial passed"},
                                            {"slower", slower},
                                            {"inconclusive", slower}};
  return spaced(fields::word(host.state)) + trials[fields::word(host.trial)];
}

}  // namespace

std::string render_rollout_plan(const api::v1::Rollout& rollout) {
  std::map<std::string, unsigned> by_host, by_guest;
  for (const api::v1::RolloutMove& move : rollout.moves) {
    ++by_host[move.from];
    ++by_guest[move.uuid];
  }
  const std::string obstacle = printable(rollout.reason);
  std::string text = "Rollout of hook '" + printable(rollout.hook) + "'\n";
  for (const api::v1::RolloutHost& host : rollout.hosts) {
    const unsigned guests = by_host[host.name];
    text += rollout_row(rollout, host,
                        guests == 0 ? "-" : std::to_string(guests) + (guests == 1 ? " guest" : " guests") + " to move");
  }
  if (!obstacle.empty()) return text + "It cannot start: " + obstacle + "\n";
  const auto repeated = std::ranges::count_if(by_guest, [](const auto& entry) { return entry.second > 1; });
  text += "Migrations: " + std::to_string(rollout.moves.size()) +
          ", plus trials. Guests that move more than once: " + std::to_string(repeated) + ".\n";
  if (const std::string window = printable(rollout.window); !window.empty()) text += "Window: " + window + "\n";
  if (printable(rollout.rollback_hook).empty()) text += "Without --rollback-hook, a bad release pauses the rollout.\n";
  return text;
}

std::string render_rollout_hosts(const api::v1::Rollout& rollout, const api::v1::Rollout& before) {
  std::map<std::string, std::string> shown;
  for (const api::v1::RolloutHost& host : before.hosts) shown[host.name] = host_progress(host);
  std::string text;
  for (const api::v1::RolloutHost& host : rollout.hosts)
    if (const std::string now = host_progress(host); now != shown[host.name]) text += rollout_row(rollout, host, now);
  return text;
}

std::string render_rollout_state(const api::v1::Rollout& rollout, const reports::Style& style) {
  const std::string state = fields::word(rollout.state), reason = printable(rollout.reason);
  const bool is_done = rollout.is_done();
  std::string text =
      "Rollout " + std::to_string(rollout.id) + " is " +
      reports::paint(style, is_done || state == "running" ? reports::Ink::good : reports::Ink::bad, spaced(state));
  if (!is_done) text += " at stage " + std::to_string(rollout.stage) + " of " + std::to_string(rollout.stages);
  text += (reason.empty() ? "" : ": " + reason) + "\n";
  if (const std::string cause = printable(rollout.rollback_cause); !cause.empty())
    text += "  Cause of the rollback: " + cause + "\n";
  if (state == "paused") text += "  Next: dwcp rollout resume [--skip HOST], roll-back or cancel\n";
  if (state == "completed") text += "  Next: dwcp rollout finalize; until then, roll-back is possible\n";
  if (state == "finalized") text += "  The cluster version is " + printable(rollout.cluster_version) + "\n";
  return text;
}

}  // namespace dwcp::cli
