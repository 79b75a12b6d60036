#include "reports/answer.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::reports {
namespace {

std::string vm_count(std::size_t count) { return std::to_string(count) + (count == 1 ? " VM" : " VMs"); }

std::string problem_of(const Result& result, std::size_t completed) {
  const auto behind = static_cast<std::size_t>(result.metric("evacuation.left_behind").value_or(0));
  if (!result.violations.empty()) return "the run failed: " + result.violations.front().detail;
  if (behind > 0) return vm_count(behind) + " stayed behind";
  if (!result.reason.empty()) return result.reason;
  if (result.metric("evacuation.finished") || completed == result.migrations.size()) return "";
  return std::to_string(result.migrations.size() - completed) + " of " + std::to_string(result.migrations.size()) +
         " migrations did not complete";
}

}  // namespace

Answer answer_of(const Result& result) {
  std::size_t completed = 0, staged = 0;
  Duration longest{0}, first_due = Duration::max(), last_end{0};
  for (const MigrationResult& m : result.migrations) {
    if (m.outcome != "completed") continue;
    ++completed;
    longest = std::max(longest, m.total_time);
    if (!m.staged) continue;
    ++staged;
    first_due = std::min(first_due, m.started + m.total_time - m.staged->switchover);
    last_end = std::max(last_end, m.started + m.total_time);
  }
  const std::string problem = problem_of(result, completed);
  using dwcp::to_string;
  if (staged > 0 && staged == completed) {
    const Duration window = last_end - first_due;
    return {window, "switchover", vm_count(staged) + " switched over within " + to_string(window), problem};
  }
  if (const auto left = static_cast<std::size_t>(result.metric("evacuation.finished").value_or(0)); left > 0) {
    const Duration time = from_seconds(result.metric("evacuation.last_s").value_or(0));
    return {time, "evacuation", vm_count(left) + " evacuated in " + to_string(time), problem};
  }
  if (completed == 0) return {{}, "migration", "No migration completed", problem};
  const std::string subject =
      completed == 1 ? "The migration" : "The longest of " + std::to_string(completed) + " migrations";
  return {longest, "migration", subject + " took " + to_string(longest), problem};
}

Alternative alternative_of(const Result& result, std::string kind, std::string name, std::string about) {
  const Answer answer = answer_of(result);
  Alternative made{std::move(kind), std::move(name), std::move(about), answer.problem, answer.time};
  for (const MigrationResult& m : result.migrations) {
    made.downtime = std::max(made.downtime, m.downtime);
    made.wire += m.bytes_wire;
  }
  return made;
}

std::vector<LimitShare> copy_limits(const Result& result) {
  std::vector<PhaseLimit> parts = result.limits;
  std::erase_if(parts, [](const PhaseLimit& one) {
    return one.phase != "disk copy" && one.phase != "first pass" && one.phase != "later rounds";
  });
  std::ranges::stable_sort(parts, std::greater(), &PhaseLimit::time);
  double all = 0;
  for (const PhaseLimit& part : parts) all += to_seconds(part.time);
  std::vector<LimitShare> shares;
  for (const PhaseLimit& part : parts) {
    auto found = std::ranges::find(shares, part.limit, &LimitShare::limit);
    if (found == shares.end()) found = shares.insert(found, {part.limit, part.where});
    found->share += to_seconds(part.time) / std::max(all, 1e-9);
  }
  std::ranges::stable_sort(shares, std::greater(), &LimitShare::share);
  return shares;
}

std::string limits_text(const std::vector<LimitShare>& shares) {
  constexpr double worth_naming = 0.1;
  std::string text;
  for (const LimitShare& one : shares)
    if (one.share >= worth_naming)
      text += (text.empty() ? "" : ", ") + one.limit + (one.where.empty() ? "" : " (" + one.where + ")") + " " +
              std::to_string(std::lround(100 * one.share)) + " %";
  return text;
}

}  // namespace dwcp::reports
