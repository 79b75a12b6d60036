#include "reports/foretold.hpp"

#include "engine/base/error.hpp"
#include "reports/result.hpp"

namespace dwcp::reports {
namespace {

// It was given up because it took too long, or because its guest wrote too much.
bool had_no_end(const MigrationResult& m) {
  const auto is_for = [&](Errc why) { return m.reason.starts_with(Failure(why, "").message()); };
  return m.outcome == "rolled_back" && (is_for(Errc::not_converging) || is_for(Errc::timed_out));
}

// None is known where an end is possible, and not likely.
bool has_downtime(const Foretold& said) { return said.downtime.most > Duration(0); }

// The unit stands once where both have it.
template <class T>
std::string span_text(const Interval<T>& interval) {
  using dwcp::to_string;
  const std::string least = to_string(interval.least), most = to_string(interval.most);
  const std::size_t unit = least.rfind(' ');
  const bool same = unit != std::string::npos && most.ends_with(least.substr(unit));
  return (same ? least.substr(0, unit) : least) + "–" + most;
}

std::string tick(std::optional<bool> so) { return !so ? "" : *so ? " ✓" : " ✗"; }

// A forecast that missed is no fault of the run: it is told to which side.
template <class T>
std::string judged(const Interval<T>& said, const T& truth, std::optional<bool> so) {
  const char* const missed = truth < said.least ? " (less)" : " (more)";
  return span_text(said) + (so == false ? missed : tick(so));
}

}  // namespace

CameSo came_so(const MigrationResult& m) {
  const bool completed = m.outcome == "completed";
  if (!m.foretold || (!completed && !had_no_end(m))) return {};
  const Foretold& said = *m.foretold;
  CameSo came;
  if (said.ends != "perhaps") came.ends = (said.ends == "yes") == completed;
  if (!completed || said.ends == "no") return came;
  came.total_time = said.total_time.holds(m.total_time);
  if (has_downtime(said)) came.downtime = said.downtime.holds(m.downtime);
  came.wire = said.wire.holds(m.bytes_wire);
  return came;
}

std::string foretold_text(const MigrationResult& m) {
  if (!m.foretold) return {};
  const Foretold& said = *m.foretold;
  const CameSo came = came_so(m);
  if (said.ends == "no") return "does not converge" + tick(came.ends);
  std::string text =
      (said.ends == "perhaps" ? "possibly " : "") + judged(said.total_time, m.total_time, came.total_time);
  if (has_downtime(said)) text += " · downtime " + judged(said.downtime, m.downtime, came.downtime);
  text += " · " + judged(said.wire, m.bytes_wire, came.wire);
  return came.ends == false ? text + " · did not converge ✗" : text;
}

std::string foretold_text(const std::vector<MigrationResult>& migrations) {
  std::string text;
  const auto add = [&](const char* what, std::optional<bool> CameSo::*of) {
    std::size_t judged = 0, so = 0;
    for (const MigrationResult& m : migrations) {
      const std::optional<bool> came = came_so(m).*of;
      judged += came.has_value();
      so += came == true;
    }
    if (judged == 0) return;
    text += (text.empty() ? "" : ", ") + std::string(what) + " " + std::to_string(so) + "/" + std::to_string(judged);
  };
  add("outcome", &CameSo::ends);
  add("time", &CameSo::total_time);
  add("downtime", &CameSo::downtime);
  add("bytes", &CameSo::wire);
  return text.empty() ? text : "held: " + text;
}

}  // namespace dwcp::reports
