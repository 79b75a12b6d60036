#include "cli/agent/view.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "cli/replication/view.hpp"
#include "reports/foretold.hpp"

namespace dwcp::cli {
namespace {

using migration::Phase;
using migration::StagingState;
using node::JobState;
using node::messages::ControlStatus;
using node::messages::Progress;
using reports::Ink;
using reports::Style;

constexpr std::size_t bar_width = 20;
constexpr std::size_t title_max = 32;
constexpr auto line_interval_least = std::chrono::seconds(1);
constexpr auto line_interval_longest = std::chrono::seconds(10);

// Short names and words of the agent's, and nothing that a terminal would obey.
std::string harmless(std::string words) {
  std::erase_if(words, [](unsigned char c) { return c < ' ' || c == 0x7f; });
  return words;
}

const Progress& progress_in(const ControlJob& job) {
  static const Progress none;
  return job.progress ? *job.progress : none;
}

std::string phase_words(const ControlJob& job) {
  if (job.state == JobState::waiting) return "queued";
  const Progress& progress = progress_in(job);
  if (progress.staging) {
    constexpr std::array words{"staging",           "staged, catching up", "staged, ready",
                               "staged, not ready", "staging interrupted", "waiting for its switchover"};
    return words.at(static_cast<std::size_t>(progress.staging->state));
  }
  if (progress.phase == Phase::copying) return "round " + std::to_string(progress.round);
  if (progress.phase == Phase::switching_over) return "switching over";
  return progress.phase == Phase::fetching ? "post-copy, fetching pages" : "starting";
}

// A staged guest after its first pass, whose share copied says nothing.
bool awaits_switchover(const ControlJob& job) {
  const auto& staging = progress_in(job).staging;
  return staging && staging->state != StagingState::copying;
}

// What is told besides the phase, most important first.
std::vector<std::string> figures(const ControlJob& job) {
  const Progress& p = progress_in(job);
  std::vector<std::string> list;
  if (job.cancel_asked) list.emplace_back("cancelling");
  if (p.silent_for > Duration(0)) list.push_back(harmless(job.to) + " has not answered for " + to_string(p.silent_for));
  const bool rests = awaits_switchover(job), decides = p.phase == Phase::copying;
  if (rests && p.bytes_sent > Bytes(0)) list.push_back(to_string(p.bytes_remaining) + " left");
  if (p.goodput > BitRate(0) && !rests) list.push_back(to_string(p.goodput));
  if (p.eta > Duration(0)) list.push_back(to_string(*p.eta) + " left");
  if (decides && p.downtime_predicted > Duration(0))
    list.push_back("downtime " + to_string(p.downtime_predicted) + " predicted");
  if (p.staging && p.staging->switchover_in > Duration(0))
    list.push_back("switchover in " + to_string(std::chrono::ceil<std::chrono::seconds>(*p.staging->switchover_in)));
  if (decides && p.dirty_rate > BitRate(0)) list.push_back("dirty rate " + to_string(p.dirty_rate));
  if (p.throttle_percent > 0) list.push_back("throttled " + std::to_string(p.throttle_percent) + " %");
  if (p.disk_bytes_total > Bytes(0))
    list.push_back("disks " + to_string(p.disk_bytes_copied) + " of " + to_string(p.disk_bytes_total));
  return list;
}

std::string title(const ControlJob& job) { return harmless(job.vm) + " → " + harmless(job.to); }

template <class T>
reports::Interval<T> interval_of(const pba::Range<T>& range) {
  return {range.least, range.likely, range.most};
}

}  // namespace

ControlJob job_of(const node::ClusterMigration& migration) {
  return {.vm = migration.guest,
          .to = migration.to,
          .state = migration.state,
          .cancel_asked = migration.cancel_asked,
          .progress = fields::try_decode<Progress>(migration.progress),
          .report = migration.report};
}

std::vector<std::string> staging_remarks(const ControlJob& job) {
  const Progress& progress = progress_in(job);
  if (!progress.staging) return {};
  std::vector<std::string> remarks{harmless(progress.note), harmless(progress.staging->warning)};
  std::erase(remarks, "");
  return remarks;
}

double share_done(const ControlJob& job) {
  if (job.state == JobState::ended) return 1;
  const Progress& p = progress_in(job);
  const auto size = [](Bytes bytes) { return static_cast<double>(bytes.value); };
  const double done = size(p.bytes_sent) + size(p.disk_bytes_copied);
  const double all = size(p.bytes_sent) + size(p.bytes_remaining) + size(p.disk_bytes_total);
  return all > 0 ? std::clamp(done / all, 0.0, 1.0) : 0;
}

std::string progress_line(const ControlJob& job, const Style& style) {
  const bool with_bar = !awaits_switchover(job);
  std::string words = with_bar ? " " + reports::pad_left(reports::percent_text(share_done(job)), 6) + "  " : "";
  words += phase_words(job);
  for (const std::string& figure : figures(job)) words += " · " + figure;
  const std::string head = reports::cut(title(job), title_max);
  const std::size_t used = reports::columns(head) + (with_bar ? bar_width : 0) + 5;
  const std::size_t room = style.width > used ? style.width - used : 0;
  return "  " + reports::paint(style, Ink::bold, head) + "  " +
         (with_bar ? reports::bar(style, share_done(job), bar_width) : "") +
         reports::paint(style, Ink::dim, reports::cut(words, room));
}

std::string progress_words(const ControlJob& job) {
  std::string words = title(job) + ": " + phase_words(job);
  if (job.state == JobState::running && !awaits_switchover(job)) words += ", " + reports::percent_text(share_done(job));
  for (const std::string& figure : figures(job)) words += ", " + figure;
  return words;
}

reports::MigrationResult migration_result(std::string_view report) {
  auto r = fields::try_decode<node::messages::Report>(report).value_or(node::messages::Report());
  reports::MigrationResult m;
  m.vm = harmless(r.vm);
  m.from = harmless(r.from);
  m.to = harmless(r.to);
  m.outcome = harmless(r.outcome);
  m.reason = harmless(r.reason);
  m.total_time = r.total_time;
  m.downtime = r.downtime;
  m.downtime_predicted = r.forecast.downtime;
  m.downtime_wanted = r.forecast.downtime_max;
  if (const auto& before = r.forecast.before; before && before->total_time.most > Duration(0))
    m.foretold = reports::Foretold{fields::word(before->ends), interval_of(before->total_time),
                                   interval_of(before->downtime), interval_of(before->bytes_wire), before->after};
  m.rounds = r.rounds;
  m.throttle_percent = r.throttle_percent;
  m.forced_stop = r.forced_stop;
  m.security = harmless(r.security);
  m.movement = harmless(r.movement);
  m.path = harmless(r.path);
  m.bytes_guest = r.bytes_guest;
  m.bytes_wire = r.bytes_wire;
  m.bytes_resent = r.bytes_resent;
  m.goodput = r.goodput;
  if (r.staging) m.staged = {r.staging->first_pass, r.staging->bytes_wire, r.staging->switchover};
  const fields::Table classes(fields::type_of<node::messages::PageClasses>(), &r.classes);
  for (const fields::Field& field : classes.fields())
    if (const auto& bytes = *static_cast<const hde::ClassTotals*>(field.value); bytes.in + bytes.out > Bytes(0))
      m.classes.push_back({std::string(field.name), bytes.in, bytes.out});
  return m;
}

MigrationProgress::MigrationProgress(bool quiet)
    : quiet_(quiet), terminal_(reports::is_terminal(STDERR_FILENO)), style_(reports::style_of(STDERR_FILENO)) {}

void MigrationProgress::show(const ControlJob& job) {
  if (quiet_) return;
  // What is decided for the guest's sake is told once, and stays to be read.
  if (const std::string note = harmless(progress_in(job).note); !note.empty() && note != note_) {
    clear();
    std::cerr << "dwcp: " << harmless(job.vm) << ": " << note << std::endl;
    note_ = note;
  }
  if (terminal_) {
    std::cerr << "\r\x1b[K" << progress_line(job, style_) << std::flush;
    drawn_ = true;
    return;
  }
  // A change of phase is told at once; the way, and that there is news at all, now and then.
  const auto now = std::chrono::steady_clock::now();
  const std::string phase = fields::word(job.state) + fields::word(progress_in(job).phase);
  const int tenth = static_cast<int>(share_done(job) * 10);
  const bool due = now - last_line_ >= (tenth == tenth_ ? line_interval_longest : line_interval_least);
  if (phase == phase_ && !due) return;
  phase_ = phase;
  tenth_ = tenth;
  last_line_ = now;
  std::cerr << "dwcp: " << progress_words(job) << std::endl;
}

void MigrationProgress::clear() {
  if (!drawn_) return;
  std::cerr << "\r\x1b[K" << std::flush;
  drawn_ = false;
}

namespace {

class StatusView {
 public:
  StatusView(const ControlStatus& status, const Style& style) : s_(status), style_(style) {}

  std::string render() {
    line(
        reports::paint(style_, Ink::bold, harmless(s_.node)) +
        dim("  cluster " + harmless(s_.cluster) + " · up " + to_string(s_.uptime) + " · dwcp " + harmless(s_.version)));
    if (!s_.ready) line(bad("not ready: recovering from the previous run"));
    guests();
    for (const ControlStatus::HandOver& over : s_.unsettled) unsettled(over);
    for (const auto& guest : s_.incoming) line("↓ " + harmless(guest.vm) + dim("  incoming"));
    migrations();
    paths();
    return text_;
  }

 private:
  std::string dim(const std::string& words) const { return reports::paint(style_, Ink::dim, words); }
  std::string bad(const std::string& words) const { return reports::paint(style_, Ink::bad, words); }
  void line(const std::string& words = "") { text_ += words.empty() ? "\n" : "  " + words + "\n"; }

  void guests() {
    line();
    const auto& list = s_.guests;
    if (const std::string why = harmless(s_.guests_unknown); !why.empty()) return line(bad("guests unknown: " + why));
    if (list.empty()) return line(dim("no guest here"));
    line(dim(reports::pad_right("guest", 24) + reports::pad_right("state", 10) + reports::pad_left("memory", 10) +
             reports::pad_left("vCPUs", 8)));
    for (const auto& guest : list) {
      const std::string note = harmless(guest.note);
      line(reports::pad_right(reports::cut(harmless(guest.vm), 23), 24) +
           reports::pad_right(harmless(guest.state), 10) + reports::pad_left(to_string(guest.memory), 10) +
           reports::pad_left(std::to_string(guest.vcpus), 8) + protection(guest.is_protected, guest.tie, style_) +
           (note.empty() ? "" : "  " + bad(note)));
    }
    if (const auto more = s_.guests_left_off; more > 0) line(dim("and " + std::to_string(more) + " more"));
  }

  void unsettled(const ControlStatus::HandOver& over) {
    line(bad("! ") + harmless(over.vm) + "  " + harmless(over.text) +
         dim("  epoch " + std::to_string(over.epoch.value)));
  }

  void migrations() {
    const std::vector<ControlJob>& jobs = s_.migrations;
    if (jobs.empty()) return;
    line();
    for (const ControlJob& job : jobs) {
      if (job.state != JobState::ended) {
        text_ += progress_line(job, style_) + "\n";
        for (const std::string& remark : staging_remarks(job)) line("    " + dim(remark));
        continue;
      }
      const reports::MigrationResult m = migration_result(job.report);
      const bool completed = m.outcome == "completed";
      line(reports::paint(style_, completed ? Ink::good : Ink::bad, completed ? "✓ " : "↺ ") + m.vm + " → " + m.to +
           "  " + m.outcome +
           dim((completed ? "  in " + to_string(m.total_time) + ", downtime " + to_string(m.downtime) : "") + ", " +
               to_string(job.ended_ago.value_or(Duration(0))) + " ago"));
      if (!m.reason.empty()) line("    " + reports::cut(m.reason, style_.width - 6));
    }
  }

  void paths() {
    const auto& list = s_.paths;
    if (!list.empty()) line();
    for (const auto& path : list) line(dim("path to ") + harmless(path.peer) + "  " + harmless(path.text));
  }

  const ControlStatus& s_;
  const Style& style_;
  std::string text_;
};

}  // namespace

std::string maintenance_text(const node::HostFigures& figures) {
  std::string owners;
  for (const node::Hold& hold : figures.holds) owners += (owners.empty() ? ": " : ", ") + harmless(hold.text());
  return "maintenance" + owners;
}

std::string protection(bool is_protected, const std::string& tie, const Style& style) {
  if (!is_protected) return {};
  if (tie.empty()) return reports::paint(style, Ink::dim, "  protected");
  return "  " + reports::paint(style, Ink::bad, "protected, but cannot fail over: " + harmless(tie));
}

std::string render_status(const ControlStatus& status, const Style& style) {
  std::string text = StatusView(status, style).render();
  std::vector<node::ClusterReplication> rows;
  for (const ControlStatus::Replication& one : status.replications) rows.push_back(replication_of(one));
  for (const std::string& line : replication_table(rows, style)) text += line + "\n";
  return text;
}

}  // namespace dwcp::cli
