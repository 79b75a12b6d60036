#include "cli/agent/plan_view.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using node::Fits;
using node::MoveState;
using node::Plan;
using node::PlannedMove;
using reports::Ink;
using reports::paint;

constexpr std::size_t guest_width_max = 32;

std::size_t name_width(const Plan& plan) {
  std::size_t width = 0;
  for (const PlannedMove& move : plan.moves) width = std::max(width, reports::columns(printable(move.guest)));
  for (const node::StayingGuest& one : plan.stay) width = std::max(width, reports::columns(printable(one.guest)));
  return std::min(width, guest_width_max);
}

// Hosts that guests leave are named where there are several.
std::string way(const Plan& plan, const PlannedMove& move) {
  const bool one_source = std::ranges::count(plan.moves, move.from, &PlannedMove::from) == std::ssize(plan.moves);
  return (one_source ? "" : printable(move.from) + " ") + "→ " + printable(move.to);
}

std::string name_cell(const std::string& guest, std::size_t width) {
  return "  " + reports::pad_right(reports::cut(printable(guest), width), width) + "  ";
}

std::string doubt_line(const PlannedMove& move, std::size_t indent, const reports::Style& style) {
  const bool is_late = move.arrives == Fits::no;
  if (is_late && move.doubt.empty()) return std::string(indent, ' ') + paint(style, Ink::bad, "✗ too late") + "\n";
  // What is not known of all is said once, below.
  if (move.doubt.empty() || !move.arrives) return "";
  return std::string(indent, ' ') + paint(style, is_late ? Ink::bad : Ink::accent, printable(move.doubt)) + "\n";
}

std::string forecast_line(const Plan& plan, const reports::Style& style) {
  if (plan.forecast.empty()) return "";
  const std::string sign = plan.keeps == Fits::yes  ? paint(style, Ink::good, "✓ ")
                           : plan.keeps == Fits::no ? paint(style, Ink::bad, "✗ ")
                                                    : "";
  return "  " + sign + printable(plan.forecast) + "\n";
}

// What it took beside what was forecast at first. Empty where its agent does not say.
std::string took_line(const Plan& plan) {
  if (!plan.took || plan.moves.empty()) return "";
  std::string text = "it took " + to_string(*plan.took);
  if (const auto& over = plan.earlier.empty() ? plan.over : plan.earlier[0].over)
    text +=
        "; forecast: " + to_string(over->likely) + " (" + to_string(over->least) + " to " + to_string(over->most) + ")";
  if (plan.earlier.size() == 1) text += "; replanned once";
  if (plan.earlier.size() > 1) text += "; replanned " + std::to_string(plan.earlier.size()) + " times";
  return text + "\n";
}

Plan not_over(Plan plan) {
  std::erase_if(plan.moves, [](const PlannedMove& move) {
    return move.state != MoveState::planned && move.state != MoveState::running;
  });
  return plan;
}

std::string idle_line(const Plan& plan) {
  std::string names;
  for (const std::string& host : plan.idle_hosts) names += (names.empty() ? "" : ", ") + printable(host);
  return names.empty() ? "" : "idle hosts: " + names + "\n";
}

std::string cost_line(const Plan& plan) {
  if (!plan.cost) return {};
  const node::PlanCost& cost = *plan.cost;
  const auto money = [](double amount) {
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.*f", amount > 0 && amount < 0.1 ? 4 : 2, amount);
    return std::string(text.data());
  };
  std::string line = "  cost: " + money(cost.per_hour_before) + " → " + money(cost.per_hour_after) + " per hour";
  if (cost.egress_size > Bytes(0))
    line += ", and " + money(cost.egress) + " for " + to_string(cost.egress_size) + " of egress";
  return line + (cost.memory_only ? " (memory only; --try-path adds disks)\n" : "\n");
}

std::ptrdiff_t arrivals(const Plan& plan) {
  return std::ranges::count(plan.moves, MoveState::completed, &PlannedMove::state);
}

std::string hosts_line(const std::vector<std::string>& hosts, const char* of_one, const char* of_several) {
  std::string names, command = "dwcp release";
  for (const std::string& host : hosts) {
    names += (names.empty() ? "" : ", ") + printable(host);
    command += " " + printable(host);
  }
  return hosts.empty() ? "" : names + (hosts.size() == 1 ? of_one : of_several) + command + "\n";
}

std::string outcome_line(const Plan& plan) {
  if (plan.kind != node::PlanKind::evacuate)
    return plan.moves.empty()
               ? ""
               : std::to_string(arrivals(plan)) + " of " + std::to_string(plan.moves.size()) + " guests moved\n";
  std::vector<std::string> drained, partly;
  for (const std::string& host : plan.emptied.empty() && plan.silent.empty() ? std::vector{plan.host} : plan.emptied) {
    const auto is_left = [&](const std::string& on) { return on == host || on.empty(); };
    const bool has_guests = std::ranges::any_of(plan.stay, is_left, &node::StayingGuest::host) ||
                            std::ranges::any_of(plan.moves, [&](const PlannedMove& move) {
                              return move.state != MoveState::completed && is_left(move.from);
                            });
    (has_guests ? partly : drained).push_back(host);
  }
  return hosts_line(drained, " is drained, and accepts no guests until ", " are drained, and accept no guests until ") +
         hosts_line(partly, " is not fully drained; it accepts no guests until ",
                    " are not fully drained; they accept no guests until ") +
         hosts_line(plan.silent, " does not answer, and is not drained; evacuate it when it is back, or run ",
                    " do not answer, and are not drained; evacuate them when they are back, or run ");
}

}  // namespace

std::string render_plan(const Plan& plan, const reports::Style& style) {
  const std::size_t width = name_width(plan);
  std::string text;
  unsigned wave = 1;
  for (const PlannedMove& move : plan.moves) {
    if (move.wave != std::exchange(wave, move.wave)) text += "  then\n";
    std::string why = to_string(move.memory) + "; destination: " + printable(move.why);
    if (!move.elsewhere.empty()) why += "; " + printable(move.elsewhere);
    const std::string arrival = move.over ? "after " + to_string(move.over->likely) + "  " : "";
    text += name_cell(move.guest, width) + way(plan, move) + "  " + arrival + paint(style, Ink::dim, why) + "\n" +
            doubt_line(move, width + 4, style);
  }
  for (const node::StayingGuest& one : plan.stay)
    text += name_cell(one.guest, width) + paint(style, Ink::bad, "stays") + "  " + printable(one.reason) + "\n";
  if (plan.moves.empty() && plan.stay.empty() && plan.earlier.empty())
    text += plan.consolidate                         ? "  no host can be freed: no migrations planned\n"
            : plan.kind == node::PlanKind::rebalance ? "  already balanced: no migrations needed\n"
                                                     : "  no guests to migrate\n";
  if (!plan.summary.empty()) text += "  " + printable(plan.summary) + "\n";
  return text + cost_line(plan) + forecast_line(plan, style);
}

std::string render_end(const Plan& plan) { return took_line(plan) + outcome_line(plan) + idle_line(plan); }

std::string PlanNews::of(const Plan& plan, const reports::Style& style) {
  const std::size_t width = name_width(plan);
  std::string text;
  if (plan.earlier.size() > planned_again_) {
    planned_again_ = plan.earlier.size();
    text += paint(style, Ink::accent, "replanned after " + to_string(plan.earlier.back().until)) + ": " +
            printable(plan.earlier.back().reason) + "\n" + render_plan(not_over(plan), style);
  }
  for (const PlannedMove& move : plan.moves) {
    if (move.state == MoveState::planned) continue;
    std::string& told = told_[move.uuid];
    const std::string& staging = move.staging;
    const bool is_staged = staging == "ready" || staging == "not_ready" || staging == "deferred";
    const bool is_copying = move.state == MoveState::running && !is_staged;
    if (is_copying && plan.staged && (!told.empty() || staging.empty())) continue;
    if (const std::string news = fields::word(move.state) + move.to + staging; news == std::exchange(told, news))
      continue;
    text += name_cell(move.guest, width) + way(plan, move) + "  ";
    if (is_copying) text += paint(style, Ink::dim, staging.empty() ? "migrating" : "staging");
    if (staging == "ready") text += paint(style, Ink::good, "staged");
    if (staging == "not_ready")
      text += paint(style, Ink::bad, "not ready") + "  it writes faster than the link carries";
    if (staging == "deferred") text += paint(style, Ink::bad, "not staged") + "  dwcp status says why";
    if (move.state == MoveState::completed) text += paint(style, Ink::good, "✓ migrated");
    if (move.state == MoveState::cancelled) text += "cancelled, still on the source";
    if (move.state == MoveState::failed)
      text += paint(style, Ink::bad, "✗ still on the source") + "  " + printable(move.reason);
    text += "\n";
  }
  return text;
}

bool all_went(const Plan& plan) {
  return plan.stay.empty() && plan.silent.empty() && arrivals(plan) == std::ssize(plan.moves);
}

}  // namespace dwcp::cli
