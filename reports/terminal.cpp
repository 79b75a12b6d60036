#include "reports/terminal.hpp"

#include <algorithm>
#include <cstdio>
#include <ranges>
#include <set>

#include "reports/analysis_text.hpp"

namespace dwcp::reports {
namespace {

using dwcp::to_string;

constexpr std::size_t margin = 2;
constexpr std::size_t shown_whole_max = 4;  // migrations; of more their spread is shown, the report has them all
constexpr std::size_t shown_wrong_max = 10;
constexpr std::size_t requests_shown_max = 12;

std::string indent(const std::string& text) { return std::string(margin, ' ') + text + "\n"; }

class ResultView {
 public:
  ResultView(const Result& result, const Style& style) : r_(result), style_(style), width_(style.width - 2 * margin) {}

  std::string render(const std::string& folder) {
    header();
    unmet();
    text_ += render_answer(r_, style_);
    if (r_.migrations.size() > shown_whole_max)
      overview();
    else
      for (const MigrationResult& migration : r_.migrations) show(migration);
    totals();
    outages();
    rollout();
    replication();
    thresholds();
    violations();
    unjudged();
    text_ += render_assumptions(r_, style_);
    if (!r_.not_verified.empty()) line();
    not_verified();
    verdict(folder);
    return text_;
  }

  std::string render(const MigrationResult& migration) {
    show(migration);
    line();
    return text_;
  }

  std::string render_not_verified() {
    not_verified();
    if (!text_.empty()) line();
    return text_;
  }

 private:
  std::string dim(std::string_view text) const { return paint(style_, Ink::dim, text); }
  void line(std::string text = "") {
    while (text.ends_with(' ')) text.pop_back();
    text_ += text.empty() ? "\n" : indent(text);
  }
  // Left and right ends of one line.
  void spread(const std::string& left, const std::string& right) {
    const std::size_t used = columns(left) + columns(right);
    line(left + std::string(used + 2 < width_ ? width_ - used : 2, ' ') + right);
  }
  void rule() {
    std::string dashes;
    for (std::size_t i = 0; i < width_; ++i) dashes += "─";
    line(dim(dashes));
  }

  void header() {
    line();
    spread(paint(style_, Ink::bold, r_.scenario), dim(world() + " · seed " + std::to_string(r_.seed)));
    if (!r_.about.empty()) line(dim(cut(r_.about, width_)));
  }

  // "packet", "flow", or "flow 1:64" where one page stands for so many.
  std::string world() const {
    if (r_.world != "sim") return "live";
    if (r_.fidelity.starts_with("fleet") || !r_.not_verified.empty()) return "simulated at fleet fidelity";
    if (!r_.fidelity.starts_with("flow")) return "simulated";
    const std::size_t sample = r_.fidelity.find("1:");
    return "simulated as flows" +
           (sample == std::string::npos ? "" : ", one page in " + r_.fidelity.substr(sample + 2));
  }

  // What was asked for and did not happen stands before all that did.
  void unmet() {
    if (r_.unmet.empty()) return;
    const auto broken = r_.broken_requests();
    line();
    if (!broken.empty()) line(paint(style_, Ink::bad, "✗ unmet requests: " + std::to_string(broken.size())));
    std::set<std::string> whats;
    for (std::size_t i = 0; i < broken.size(); ++i) {
      whats.insert(broken[i]->what);
      if (i < requests_shown_max) wrapped(broken[i]->detail);
    }
    if (broken.size() > requests_shown_max)
      line("  and " + std::to_string(broken.size() - requests_shown_max) + " more");
    for (const std::string& what : whats) {
      const std::string metric = metric_of_unmet(what);
      const auto count = r_.metric(metric);
      if (count) line(dim("  if this is intended, add to expect: " + metric + " == " + count_text(*count)));
    }
    if (const std::size_t known = r_.unmet.size() - broken.size(); known > 0)
      line(dim("– unmet requests, as expected: " + std::to_string(known)));
  }

  // Below the margin, broken between words.
  void wrapped(const std::string& text) {
    for (const std::string& part : wrap(text, width_ - 2)) line("  " + part);
  }

  // Two pairs of label and figure, and what explains the second.
  void row(std::string_view label, const std::string& value, std::string_view label2, const std::string& value2,
           const std::string& note = "") {
    line(dim(pad_right(std::string(label), 11)) + pad_left(value, 11) + "    " +
         dim(pad_right(std::string(label2), 13)) + pad_left(value2, 11) + (note.empty() ? "" : "  " + note));
  }

  void show(const MigrationResult& m) {
    const bool completed = m.outcome == "completed";
    line();
    spread(paint(style_, Ink::bold, m.vm) + "  " + m.from + " → " + m.to,
           paint(style_, completed ? Ink::good : Ink::bad, outcome_text(m)));
    rule();
    if (!m.reason.empty()) line(cut(m.reason, width_));
    row("total time", m.total_time > Duration::zero() ? to_string(m.total_time) : "–", "downtime",
        completed || m.downtime > Duration(0) ? to_string(m.downtime) : "–", downtime_note(m));
    if (m.staged) row("staged in", to_string(m.staged->first_pass), "switchover", to_string(m.staged->switchover));
    row("rounds", std::to_string(m.rounds), "throttled", std::to_string(m.throttle_percent) + " %",
        m.forced_stop ? "guest stopped by policy" : "");
    if (m.path_capacity.value > 0)
      row("goodput", to_string(m.goodput), "capacity", to_string(m.path_capacity),
          bar(style_, m.utilisation(), 12) + " " + percent_text(m.utilisation()));
    else
      row("goodput", to_string(m.goodput), "", "");
    if (!m.security.empty())
      line(dim(pad_right("security", 11)) + "  " +
           (m.security.starts_with("none") ? paint(style_, Ink::bad, m.security) : m.security));
    if (!m.path.empty()) line(dim(pad_right("path", 11)) + "  " + cut(m.path, width_ - 13));
    const double resent = m.bytes_wire.value == 0
                              ? 0
                              : static_cast<double>(m.bytes_resent.value) / static_cast<double>(m.bytes_wire.value);
    row("on the wire", to_string(m.bytes_wire), "resent", to_string(m.bytes_resent), dim(percent_text(resent)));
    foretold(foretold_text(m));
    if (m.wrong_pages > 0)
      line(paint(style_, Ink::bad, "✗ " + std::to_string(m.wrong_pages) + " pages differ at the destination"));
    if (m.movement == "carried") line(dim(pad_right("memory", 11)) + "  pass-through (not encoded)");
    classes(m);
  }

  void overview() {
    std::vector<const MigrationResult*> wrong;
    std::size_t completed = 0, plain = 0;
    for (const MigrationResult& m : r_.migrations) {
      completed += m.outcome == "completed";
      plain += m.security.starts_with("none");
      if (m.outcome != "completed" || m.wrong_pages > 0) wrong.push_back(&m);
    }
    line();
    spread(paint(style_, Ink::bold, std::to_string(r_.migrations.size()) + " migrations"),
           paint(style_, wrong.empty() ? Ink::good : Ink::bad,
                 (wrong.empty() ? "✓ " : "✗ ") + std::to_string(completed) + " completed"));
    rule();
    if (completed > 0) {
      line(dim(pad_right("", 11) + pad_left("min", 11) + pad_left("median", 13) + pad_left("max", 13)));
      spread_row("total time", [](const MigrationResult& m) { return m.total_time; });
      spread_row("downtime", [](const MigrationResult& m) { return m.downtime; });
      spread_row("goodput", [](const MigrationResult& m) { return m.goodput; });
      spread_row("on the wire", [](const MigrationResult& m) { return m.bytes_wire; });
      worst("slowest", &MigrationResult::total_time);
      worst("most paused", &MigrationResult::downtime);
    }
    foretold(foretold_text(r_.migrations));
    if (plain > 0) line(paint(style_, Ink::bad, std::to_string(plain) + " in plain text"));
    if (!wrong.empty()) line();
    for (std::size_t i = 0; i < std::min(wrong.size(), shown_wrong_max); ++i) {
      const MigrationResult& m = *wrong[i];
      const std::string what =
          m.wrong_pages > 0 ? "✗ " + std::to_string(m.wrong_pages) + " pages differ" : outcome_text(m);
      spread(m.vm + "  " + m.from + " → " + m.to, paint(style_, Ink::bad, what));
      if (!m.reason.empty()) line("  " + dim(cut(m.reason, width_ - 2)));
    }
    omitted(wrong.size());
  }

  void labelled(const std::string& label, const std::string& text) {
    line(dim(pad_right(label, 13)) + cut(text, width_ - 13));
  }

  // Precondition: a migration has completed.
  void worst(const std::string& label, Duration MigrationResult::*time) {
    const auto m = std::ranges::max_element(r_.migrations, {}, [&](const MigrationResult& one) {
      return std::pair(one.outcome == "completed", one.*time);
    });
    labelled(label, m->vm + "  " + m->from + " → " + m->to);
  }

  void totals() {
    if (!r_.bottleneck || r_.topology.links.size() <= 1) return;
    line();
    const Bottleneck& b = *r_.bottleneck;
    labelled(b.saturated() ? "bottleneck" : "busiest link", b.link + "  " + b.from + " → " + b.to);
    labelled("", percent_text(b.utilisation) + " of " + to_string(b.capacity) + " while migrating");
  }

  void outages() {
    if (r_.outages.empty()) return;
    std::vector<double> times;
    std::vector<std::string> down;
    for (const Outage& outage : r_.outages)
      for (const InterruptedVm& vm : outage.vms) {
        if (vm.recovery)
          times.push_back(to_seconds(*vm.recovery));
        else
          down.push_back(vm.vm);
      }
    line();
    spread(
        paint(style_, Ink::bold, counted(r_.outages.size(), "host outage")),
        paint(style_, down.empty() ? Ink::good : Ink::bad, recovered_text(times.size(), times.size() + down.size())));
    rule();
    for (const LostSite& s : r_.lost_sites | std::views::take(shown_wrong_max))
      labelled("site lost", s.site + " at " + to_string(s.time) + ": " + recovered_text(s.recovered, s.vms) +
                                (s.recovery ? " in " + to_string(*s.recovery) : ""));
    omitted(r_.lost_sites.size());
    if (!times.empty()) {
      const Distribution d = distribution_of(times);
      labelled("recovery", "median " + to_string(from_seconds(d.p50)) + ", max " + to_string(from_seconds(d.max)));
    }
    std::string names;
    for (const std::string& vm : down) names += (names.empty() ? "" : ", ") + vm;
    if (!down.empty()) labelled("still down", names);
  }

  void rollout() {
    if (!r_.metric("rollout.stage")) return;
    const auto text = [this](const std::string& name) { return metric_text(name, r_.metric(name).value_or(0)); };
    std::string state = "unfinished";
    if (r_.metric("rollout.completed") > 0) state = "completed";
    if (r_.metric("rollout.rolled_back") > 0) state = "rolled back";
    if (r_.metric("rollout.paused") > 0) state = "paused";
    line();
    spread(paint(style_, Ink::bold, "rollout"), state);
    rule();
    row("stage", text("rollout.stage"), "duration", text("rollout.duration_s"));
    row("rebooted", text("rollout.hosts_rebooted"), "upgraded", text("rollout.hosts_upgraded"));
  }

  void replication() {
    if (!r_.metric("replication.points")) return;
    const auto text = [this](const std::string& name) {
      return r_.metric(name) ? metric_text(name, *r_.metric(name)) : "–";
    };
    line();
    spread(paint(style_, Ink::bold, "replication"), "recovery points: " + text("replication.points"));
    rule();
    row("max lag", text("replication.lag_s"), "RPO misses", text("replication.rpo_misses"));
    row("sent", text("replication.sent_bytes"), "resyncs", text("replication.resyncs"));
    if (r_.metric("failovers.completed") > 0)
      row("failovers", text("failovers.completed"), "max recovery", text("failover.recovery_s"),
          "max data loss " + text("failover.data_loss_s"));
    if (r_.metric("drills.passed") > 0 || r_.metric("drills.failed") > 0)
      row("drills ok", text("drills.passed"), "failed", text("drills.failed"),
          "max data age " + text("drill.data_age_s"));
  }

  static std::string counted(std::size_t count, const std::string& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
  }
  static std::string recovered_text(std::size_t recovered, std::size_t all) {
    return all == 0 ? "no VM affected" : std::to_string(recovered) + " of " + counted(all, "VM") + " recovered";
  }
  void omitted(std::size_t all) {
    if (all > shown_wrong_max) line("and " + std::to_string(all - shown_wrong_max) + " more");
  }

  void not_verified() {
    if (!r_.not_verified.empty()) line("– not verified at this fidelity:");
    for (const std::string& what : r_.not_verified) wrapped(what);
  }

  // Of those that were completed.
  template <class Of>
  void spread_row(std::string_view label, Of of) {
    std::vector<decltype(of(r_.migrations.front()))> values;
    for (const MigrationResult& m : r_.migrations)
      if (m.outcome == "completed") values.push_back(of(m));
    std::ranges::sort(values);
    line(dim(pad_right(std::string(label), 11)) + pad_left(to_string(values.front()), 11) +
         pad_left(to_string(values[(values.size() - 1) / 2]), 13) + pad_left(to_string(values.back()), 13));
  }

  static std::string outcome_text(const MigrationResult& m) {
    if (m.outcome == "completed") return "✓ completed";
    if (m.outcome == "rolled_back") return "↺ rolled back to the source";
    if (m.outcome == "cancelled") return "↺ cancelled, still on the source";
    if (m.outcome == "not_begun") return "✗ never started";
    if (m.outcome == "undecided") return "? handed over, not confirmed";
    return "✗ " + m.outcome;
  }

  std::string downtime_note(const MigrationResult& m) const {
    if (m.outcome != "completed") return "";
    const std::string allowed = m.downtime_wanted > Duration::zero() ? "max " + to_string(m.downtime_wanted) : "";
    if (m.downtime_predicted <= Duration::zero()) return dim(allowed);
    return dim(to_string(m.downtime_predicted) + " forecast" + (allowed.empty() ? "" : ", " + allowed));
  }

  void foretold(const std::string& text) {
    if (!text.empty()) line(dim(pad_right("forecast", 11)) + "  " + cut(text, width_ - 13));
  }

  void classes(const MigrationResult& m) {
    Bytes in{0}, out{0}, in_max{1};
    for (const ClassBytes& c : m.classes) {
      in += c.in;
      out += c.out;
      in_max = std::max(in_max, c.in);
    }
    if (in.value == 0) return;
    line();
    line(dim(pad_right("encoding", 11) + pad_left("guest", 11) + "   " + pad_left("wire", 11) + "  " +
             pad_left("ratio", 9)));
    for (const ClassBytes& c : m.classes)
      if (c.in.value > 0 || c.out.value > 0) class_row(c, in_max);
    line(paint(style_, Ink::bold,
               pad_right("total", 11) + pad_left(to_string(in), 11) + "   " + pad_left(to_string(out), 11) + "  " +
                   pad_left(ratio_text(in, out), 9)));
  }

  void class_row(const ClassBytes& c, Bytes in_max) {
    const auto room = static_cast<double>(width_ - 50);
    const double whole = static_cast<double>(c.in.value) / static_cast<double>(in_max.value) * room;
    const double sent = static_cast<double>(c.out.value) / static_cast<double>(in_max.value) * room;
    const auto solid = static_cast<std::size_t>(std::min(sent, room) + 0.5);
    const auto length = std::max(static_cast<std::size_t>(whole + 0.5), solid);
    std::string wire, saved;
    for (std::size_t i = 0; i < solid; ++i) wire += "█";
    for (std::size_t i = solid; i < length; ++i) saved += "░";
    line(pad_right(c.name, 11) + pad_left(c.in.value ? to_string(c.in) : "", 11) + "   " +
         pad_left(to_string(c.out), 11) + "  " + pad_left(ratio_text(c.in, c.out), 9) + "   " +
         paint(style_, Ink::accent, wire) + dim(saved));
  }

  static std::string ratio_text(Bytes in, Bytes out) {
    if (in.value == 0 || out.value == 0) return "";
    const double ratio = static_cast<double>(in.value) / static_cast<double>(out.value);
    char text[32];
    std::snprintf(text, sizeof text, ratio >= 100 ? "%.0f ×" : ratio >= 10 ? "%.1f ×" : "%.2f ×", ratio);
    return text;
  }

  void thresholds() {
    if (r_.thresholds.empty()) return;
    line();
    std::size_t widest = 0;
    for (const ThresholdResult& t : r_.thresholds) widest = std::max(widest, columns(t.expr));
    for (const ThresholdResult& t : r_.thresholds) {
      const std::string name = t.expr.substr(0, t.expr.find_first_of(" <>=!"));
      const std::string value = t.value ? metric_text(name, *t.value) : "no value";
      line(paint(style_, t.ok ? Ink::good : Ink::bad, t.ok ? "✓ " : "✗ ") + pad_right(t.expr, widest) + "   " +
           (t.ok ? dim(pad_left(value, 11)) : paint(style_, Ink::bad, pad_left(value, 11))));
    }
  }

  void violations() {
    constexpr std::size_t shown_max = 10;
    if (r_.violations.empty()) return;
    if (r_.violations.size() == 1 && r_.violations.front().detail == r_.reason) return;  // shown with the verdict
    line();
    for (std::size_t i = 0; i < std::min(r_.violations.size(), shown_max); ++i) {
      const Violation& v = r_.violations[i];
      line(paint(style_, Ink::bad, "✗ " + v.checker) + " at " + to_string(v.time) + ": " + v.detail);
    }
    if (r_.violations.size() > shown_max) line("and " + std::to_string(r_.violations.size() - shown_max) + " more");
  }

  void unjudged() {
    if (r_.unjudged.empty()) return;
    line();
    for (const Unjudged& u : r_.unjudged | std::views::take(shown_wrong_max))
      line("– not checked from " + to_string(u.time) + " on: " + u.vm + ", " + u.why);
    omitted(r_.unjudged.size());
  }

  void verdict(const std::string& folder) {
    line();
    const bool passed = r_.verdict == Verdict::passed;
    std::string how = r_.world == "sim"
                          ? to_string(r_.virtual_time) + " simulated in " + to_string(from_seconds(r_.wall_time_s))
                          : to_string(r_.virtual_time);
    if (r_.events > 0)
      how += " · " + count_text(static_cast<double>(r_.events)) + " events, " +
             count_text(static_cast<double>(r_.events) / std::max(r_.wall_time_s, 1e-9)) + "/s";
    line(paint(style_, passed ? Ink::good : Ink::bad, (passed ? "✓ " : "✗ ") + std::string(to_string(r_.verdict))) +
         "   " + dim(how));
    if (!r_.reason.empty()) line("  " + r_.reason);
    if (!folder.empty()) line(dim("  " + folder));
    if (!passed) line("  reproduce: " + r_.reproduce + dim("  (commit " + r_.commit + ")"));
    line();
  }

  const Result& r_;
  const Style& style_;
  std::size_t width_;
  std::string text_;
};

}  // namespace

std::string render_migration(const MigrationResult& migration, const Style& style) {
  const Result none;  // what a run has around its migrations
  return ResultView(none, style).render(migration);
}

std::string render_not_verified(const std::vector<RowOfRuns>& rows, const Style& style) {
  std::set<std::string> distinct;
  for (const RowOfRuns& row : rows)
    for (const Result& result : row.results) distinct.insert(result.not_verified.begin(), result.not_verified.end());
  Result all;
  all.not_verified.assign(distinct.begin(), distinct.end());
  return ResultView(all, style).render_not_verified();
}

std::string render_result(const Result& result, const Style& style, const std::string& folder) {
  return ResultView(result, style).render(folder);
}

}  // namespace dwcp::reports
