#include "cli/agent/plan_view.hpp"

#include <algorithm>
#include <utility>

#include "cli/agent/foreign_json.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;
using reports::paint;
using PlanJson = OrderedJson;

constexpr std::size_t guest_width_max = 32;

std::size_t name_width(const PlanJson& plan) {
  std::size_t width = 0;
  for (const char* list : {"moves", "stay"})
    for (const PlanJson& entry : plan.value(list, PlanJson::array()))
      width = std::max(width, reports::columns(text_of(entry, "guest")));
  return std::min(width, guest_width_max);
}

// Hosts that guests leave are named where there are several.
std::string way(const PlanJson& plan, const PlanJson& move) {
  const PlanJson moves = plan.value("moves", PlanJson::array());
  const bool one_source = std::ranges::all_of(
      moves, [&](const PlanJson& other) { return text_of(other, "from") == text_of(moves[0], "from"); });
  return (one_source ? "" : text_of(move, "from") + " ") + "→ " + text_of(move, "to");
}

std::string name_cell(const PlanJson& entry, std::size_t width) {
  return "  " + reports::pad_right(reports::cut(text_of(entry, "guest"), width), width) + "  ";
}

// When a guest has arrived, since the plan's beginning. Agents of before do not say it.
std::string time_cell(const PlanJson& move) {
  const auto over = move.find("over_s");
  if (over == move.end() || !over->is_object()) return "";
  return "after " + to_string(from_seconds(over->value("likely", 0.0))) + "  ";
}

std::string doubt_line(const PlanJson& move, std::size_t indent, const reports::Style& style) {
  const std::string doubt = text_of(move, "doubt"), arrives = text_of(move, "arrives");
  if (arrives == "no" && doubt.empty()) return std::string(indent, ' ') + paint(style, Ink::bad, "✗ too late") + "\n";
  // What is not known of all is said once, below.
  if (doubt.empty() || arrives.empty()) return "";
  return std::string(indent, ' ') + paint(style, arrives == "no" ? Ink::bad : Ink::accent, doubt) + "\n";
}

std::string forecast_line(const PlanJson& plan, const reports::Style& style) {
  const std::string forecast = text_of(plan, "forecast"), keeps = text_of(plan, "keeps");
  if (forecast.empty()) return "";
  const std::string sign = keeps == "yes"  ? paint(style, Ink::good, "✓ ")
                           : keeps == "no" ? paint(style, Ink::bad, "✗ ")
                                           : "";
  return "  " + sign + forecast + "\n";
}

std::string seconds_text(const PlanJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number() ? to_string(from_seconds(found->get<double>())) : "";
}

// What it took beside what was forecast at first. Empty where its agent does not say.
std::string took_line(const PlanJson& plan) {
  const PlanJson earlier = plan.value("earlier", PlanJson::array());
  const std::string took = seconds_text(plan, "took_s");
  if (took.empty() || plan.value("moves", PlanJson::array()).empty()) return "";
  std::string text = "it took " + took;
  if (const PlanJson over = (earlier.empty() ? plan : earlier[0]).value("over_s", PlanJson()); over.is_object())
    text += "; forecast: " + seconds_text(over, "likely") + " (" + seconds_text(over, "least") + " to " +
            seconds_text(over, "most") + ")";
  if (earlier.size() == 1) text += "; replanned once";
  if (earlier.size() > 1) text += "; replanned " + std::to_string(earlier.size()) + " times";
  return text + "\n";
}

PlanJson not_over(PlanJson plan) {
  PlanJson moves = PlanJson::array();
  for (const PlanJson& move : plan.value("moves", PlanJson::array()))
    if (const std::string state = text_of(move, "state"); state == "planned" || state == "running")
      moves.push_back(move);
  plan["moves"] = std::move(moves);
  return plan;
}

std::string idle_line(const PlanJson& plan) {
  std::string names;
  for (const PlanJson& host : plan.value("idle_hosts", PlanJson::array()))
    names += (names.empty() ? "" : ", ") + printable(host.get<std::string>());
  return names.empty() ? "" : "idle hosts: " + names + "\n";
}

std::string cost_line(const PlanJson& plan) {
  const PlanJson cost = plan.value("cost", PlanJson());
  if (!cost.is_object()) return {};
  const auto money = [&](const char* key) {
    const double amount = cost.value(key, 0.0);
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.*f", amount > 0 && amount < 0.1 ? 4 : 2, amount);
    return std::string(text.data());
  };
  std::string line = "  cost: " + money("per_hour_before") + " → " + money("per_hour_after") + " per hour";
  if (const Bytes size(cost.value("egress_bytes", std::uint64_t{0})); size > Bytes(0))
    line += ", and " + money("egress") + " for " + to_string(size) + " of egress";
  return line + (cost.value("memory_only", false) ? " (memory only; --try-path adds disks)\n" : "\n");
}

std::string outcome_line(const PlanJson& plan) {
  const PlanJson moves = plan.value("moves", PlanJson::array());
  const bool whole = all_went(plan);
  if (text_of(plan, "kind") != "evacuate") {
    const auto arrived =
        std::ranges::count_if(moves, [](const PlanJson& move) { return text_of(move, "state") == "completed"; });
    return moves.empty() ? "" : std::to_string(arrived) + " of " + std::to_string(moves.size()) + " guests moved\n";
  }
  std::string names, command = "dwcp release";
  const PlanJson emptied = plan.value("emptied", PlanJson::array({plan.value("host", std::string())}));
  for (const PlanJson& host : emptied) {
    const std::string name = printable(host.get<std::string>());
    names += (names.empty() ? "" : ", ") + name;
    command += " " + name;
  }
  const bool one = emptied.size() == 1;
  if (whole)
    return names + (one ? " is drained, and accepts no guests until " : " are drained, and accept no guests until ") +
           command + "\n";
  return names +
         (one ? " is not fully drained; it accepts no guests until "
              : " are not fully drained; they accept no guests until ") +
         command + "\n";
}

}  // namespace

std::string render_plan(const PlanJson& plan, const reports::Style& style) {
  const std::size_t width = name_width(plan);
  const PlanJson moves = plan.value("moves", PlanJson::array()), stay = plan.value("stay", PlanJson::array());
  std::string text;
  unsigned wave = 1;
  for (const PlanJson& move : moves) {
    if (const unsigned its = move.value("wave", 1U); its != std::exchange(wave, its)) text += "  then\n";
    std::string why =
        to_string(Bytes(move.value("memory_bytes", std::uint64_t{0}))) + "; destination: " + text_of(move, "why");
    if (const std::string others = text_of(move, "elsewhere"); !others.empty()) why += "; " + others;
    text += name_cell(move, width) + way(plan, move) + "  " + time_cell(move) + paint(style, Ink::dim, why) + "\n" +
            doubt_line(move, width + 4, style);
  }
  for (const PlanJson& guest : stay)
    text += name_cell(guest, width) + paint(style, Ink::bad, "stays") + "  " + text_of(guest, "reason") + "\n";
  if (moves.empty() && stay.empty() && plan.value("earlier", PlanJson::array()).empty())
    text += plan.value("consolidate", false)       ? "  no host can be freed: no migrations planned\n"
            : text_of(plan, "kind") == "rebalance" ? "  already balanced: no migrations needed\n"
                                                   : "  no guests to migrate\n";
  if (const std::string summary = text_of(plan, "summary"); !summary.empty()) text += "  " + summary + "\n";
  return text + cost_line(plan) + forecast_line(plan, style);
}

std::string render_end(const PlanJson& plan) { return took_line(plan) + outcome_line(plan) + idle_line(plan); }

std::string PlanNews::of(const PlanJson& plan, const reports::Style& style) {
  const std::size_t width = name_width(plan);
  std::string text;
  if (const PlanJson earlier = plan.value("earlier", PlanJson::array()); earlier.size() > planned_again_) {
    planned_again_ = earlier.size();
    text += paint(style, Ink::accent, "replanned after " + seconds_text(earlier.back(), "until_s")) + ": " +
            text_of(earlier.back(), "reason") + "\n" + render_plan(not_over(plan), style);
  }
  for (const PlanJson& move : plan.value("moves", PlanJson::array())) {
    const std::string state = text_of(move, "state");
    if (state == "planned") continue;
    std::string& told = told_[text_of(move, "uuid")];
    const std::string staging = text_of(move, "staging");
    const bool is_staged = staging == "ready" || staging == "not_ready" || staging == "deferred";
    if (state == "running" && plan.value("staged", false) && !is_staged && (!told.empty() || staging.empty())) continue;
    if (std::string news = state + text_of(move, "to") + staging; told == news)
      continue;
    else
      told = std::move(news);
    text += name_cell(move, width) + way(plan, move) + "  ";
    if (state == "running" && !is_staged) text += paint(style, Ink::dim, staging.empty() ? "migrating" : "staging");
    if (staging == "ready") text += paint(style, Ink::good, "staged");
    if (staging == "not_ready")
      text += paint(style, Ink::bad, "not ready") + "  it writes faster than the link carries";
    if (staging == "deferred") text += paint(style, Ink::bad, "not staged") + "  dwcp status says why";
    if (state == "completed") text += paint(style, Ink::good, "✓ migrated");
    if (state == "cancelled") text += "cancelled, still on the source";
    if (state == "failed") text += paint(style, Ink::bad, "✗ still on the source") + "  " + text_of(move, "reason");
    text += "\n";
  }
  return text;
}

bool all_went(const PlanJson& plan) {
  const PlanJson moves = plan.value("moves", PlanJson::array());
  return plan.value("stay", PlanJson::array()).empty() &&
         std::ranges::all_of(moves, [](const PlanJson& move) { return text_of(move, "state") == "completed"; });
}

}  // namespace dwcp::cli
