#include "cli/agent/view.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "cli/agent/foreign_json.hpp"
#include "cli/replication/view.hpp"
#include "reports/foretold_json.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;
using reports::Style;

constexpr std::size_t bar_width = 20;
constexpr std::size_t title_max = 32;
constexpr auto line_interval_least = std::chrono::seconds(1);
constexpr auto line_interval_longest = std::chrono::seconds(10);

Duration seconds(const OrderedJson& json, const char* key) {
  const auto found = json.find(key);
  constexpr double longest = 1e9;
  return found != json.end() && found->is_number() ? from_seconds(std::clamp(found->get<double>(), 0.0, longest))
                                                   : Duration(0);
}
bool flag(const OrderedJson& json, const char* key) {
  const auto found = json.find(key);
  return found != json.end() && found->is_boolean() && found->get<bool>();
}
unsigned small(const OrderedJson& json, const char* key) { return static_cast<unsigned>(whole_of(json, key)); }

// Short names and words of the agent's, and nothing that a terminal would obey.
std::string harmless(std::string words) {
  std::erase_if(words, [](unsigned char c) { return c < ' ' || c == 0x7f; });
  return words;
}

std::string phase_words(const OrderedJson& job) {
  if (exact_text(job, "state") == "waiting") return "queued";
  const OrderedJson& progress = part_of(job, "progress");
  const std::string phase = exact_text(progress, "phase");
  const std::string staging = exact_text(part_of(progress, "staging"), "state");
  if (staging == "copying") return "staging";
  if (staging == "catching_up") return "staged, catching up";
  if (staging == "ready") return "staged, ready";
  if (staging == "not_ready") return "staged, not ready";
  if (staging == "interrupted") return "staging interrupted";
  if (!staging.empty()) return "waiting for its switchover";
  if (phase == "copying") return "round " + std::to_string(whole_of(progress, "round"));
  if (phase == "switching_over") return "switching over";
  if (phase == "fetching") return "post-copy, fetching pages";
  return "starting";
}

// A staged guest after its first pass, whose share copied says nothing.
bool awaits_switchover(const OrderedJson& job) {
  const std::string state = exact_text(part_of(part_of(job, "progress"), "staging"), "state");
  return !state.empty() && state != "copying";
}

// What is told besides the phase, most important first.
std::vector<std::string> figures(const OrderedJson& job) {
  const OrderedJson& p = part_of(job, "progress");
  std::vector<std::string> list;
  if (const auto silent = seconds(p, "silent_for_s"); silent > Duration(0))
    list.push_back(harmless(exact_text(job, "to")) + " has not answered for " + to_string(silent));
  const OrderedJson& staging = part_of(p, "staging");
  const bool rests = awaits_switchover(job);
  if (rests && whole_of(p, "bytes_sent") > 0)
    list.push_back(to_string(Bytes(whole_of(p, "bytes_remaining"))) + " left");
  if (const auto rate = whole_of(p, "goodput_bps"); rate > 0 && !rests) list.push_back(to_string(BitRate(rate)));
  if (const auto eta = seconds(p, "eta_s"); eta > Duration(0)) list.push_back(to_string(eta) + " left");
  const bool decides = exact_text(p, "phase") == "copying";
  if (const auto downtime = seconds(p, "downtime_predicted_s"); decides && downtime > Duration(0))
    list.push_back("downtime " + to_string(downtime) + " predicted");
  if (const auto in = seconds(staging, "switchover_in_s"); in > Duration(0))
    list.push_back("switchover in " + to_string(std::chrono::ceil<std::chrono::seconds>(in)));
  if (const auto dirty = whole_of(p, "dirty_rate_bps"); decides && dirty > 0)
    list.push_back("dirty rate " + to_string(BitRate(dirty)));
  if (const auto throttle = whole_of(p, "throttle_percent"); throttle > 0)
    list.push_back("throttled " + std::to_string(throttle) + " %");
  if (const auto total = whole_of(p, "disk_bytes_total"); total > 0)
    list.push_back("disks " + to_string(Bytes(whole_of(p, "disk_bytes_copied"))) + " of " + to_string(Bytes(total)));
  if (flag(job, "cancel_asked")) list.insert(list.begin(), "cancelling");
  return list;
}

std::string title(const OrderedJson& job) {
  return harmless(exact_text(job, "vm")) + " → " + harmless(exact_text(job, "to"));
}

}  // namespace

std::vector<std::string> staging_remarks(const OrderedJson& job) {
  const OrderedJson& progress = part_of(job, "progress");
  const OrderedJson& staging = part_of(progress, "staging");
  std::vector<std::string> remarks{harmless(exact_text(progress, "note")), harmless(exact_text(staging, "warning"))};
  std::erase_if(remarks, [&](const std::string& remark) { return remark.empty() || staging.empty(); });
  return remarks;
}

double share_done(const OrderedJson& job) {
  if (exact_text(job, "state") == "ended") return 1;
  const OrderedJson& p = part_of(job, "progress");
  const double done =
      static_cast<double>(whole_of(p, "bytes_sent")) + static_cast<double>(whole_of(p, "disk_bytes_copied"));
  const double all = static_cast<double>(whole_of(p, "bytes_sent")) +
                     static_cast<double>(whole_of(p, "bytes_remaining")) +
                     static_cast<double>(whole_of(p, "disk_bytes_total"));
  return all > 0 ? std::clamp(done / all, 0.0, 1.0) : 0;
}

std::string progress_line(const OrderedJson& job, const Style& style) {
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

std::string progress_words(const OrderedJson& job) {
  std::string words = title(job) + ": " + phase_words(job);
  if (exact_text(job, "state") == "running" && !awaits_switchover(job))
    words += ", " + reports::percent_text(share_done(job));
  for (const std::string& figure : figures(job)) words += ", " + figure;
  return words;
}

reports::MigrationResult migration_result(const OrderedJson& report) {
  reports::MigrationResult m;
  m.vm = harmless(exact_text(report, "vm"));
  m.from = harmless(exact_text(report, "from"));
  m.to = harmless(exact_text(report, "to"));
  m.outcome = harmless(exact_text(report, "outcome"));
  m.reason = harmless(exact_text(report, "reason"));
  m.total_time = seconds(report, "total_time_s");
  m.downtime = seconds(report, "downtime_s");
  m.downtime_predicted = seconds(part_of(report, "forecast"), "downtime_s");
  m.downtime_wanted = seconds(part_of(report, "forecast"), "downtime_max_s");
  m.foretold = reports::foretold_in(part_of(part_of(report, "forecast"), "before"));
  m.rounds = small(report, "rounds");
  m.throttle_percent = small(report, "throttle_percent");
  m.forced_stop = flag(report, "forced_stop");
  m.security = harmless(exact_text(report, "security"));
  m.movement = harmless(exact_text(report, "movement"));
  m.path = harmless(exact_text(report, "path"));
  m.bytes_guest = Bytes(whole_of(report, "bytes_guest"));
  m.bytes_wire = Bytes(whole_of(report, "bytes_wire"));
  m.bytes_resent = Bytes(whole_of(report, "bytes_resent"));
  m.goodput = BitRate(whole_of(report, "goodput_bps"));
  if (const OrderedJson& staging = part_of(report, "staging"); !staging.empty())
    m.staged = {seconds(staging, "first_pass_s"), Bytes(whole_of(staging, "bytes_wire")),
                seconds(staging, "switchover_s")};
  for (const auto& [name, bytes] : part_of(report, "classes").items())
    if (bytes.is_object())
      m.classes.push_back({harmless(name), Bytes(whole_of(bytes, "bytes_in")), Bytes(whole_of(bytes, "bytes_out"))});
  return m;
}

MigrationProgress::MigrationProgress(bool quiet)
    : quiet_(quiet), terminal_(reports::is_terminal(STDERR_FILENO)), style_(reports::style_of(STDERR_FILENO)) {}

void MigrationProgress::show(const OrderedJson& job) {
  if (quiet_) return;
  // What is decided for the guest's sake is told once, and stays to be read.
  if (const std::string note = harmless(exact_text(part_of(job, "progress"), "note")); !note.empty() && note != note_) {
    clear();
    std::cerr << "dwcp: " << harmless(exact_text(job, "vm")) << ": " << note << std::endl;
    note_ = note;
  }
  if (terminal_) {
    std::cerr << "\r\x1b[K" << progress_line(job, style_) << std::flush;
    drawn_ = true;
    return;
  }
  // A change of phase is told at once; the way, and that there is news at all, now and then.
  const auto now = std::chrono::steady_clock::now();
  const std::string phase = exact_text(job, "state") + exact_text(part_of(job, "progress"), "phase");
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
  StatusView(const OrderedJson& status, const Style& style) : s_(status), style_(style) {}

  std::string render() {
    line(reports::paint(style_, Ink::bold, harmless(exact_text(s_, "node"))) +
         dim("  cluster " + harmless(exact_text(s_, "cluster")) + " · up " + to_string(seconds(s_, "uptime_s")) +
             " · dwcp " + harmless(exact_text(s_, "version"))));
    if (!flag(s_, "ready")) line(bad("not ready: recovering from the previous run"));
    guests();
    for (const OrderedJson& over : part_of(s_, "unsettled")) unsettled(over);
    for (const OrderedJson& guest : part_of(s_, "incoming"))
      line("↓ " + harmless(exact_text(guest, "vm")) + dim("  incoming"));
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
    const OrderedJson& list = part_of(s_, "guests");
    if (const std::string why = harmless(exact_text(s_, "guests_unknown")); !why.empty())
      return line(bad("guests unknown: " + why));
    if (list.empty()) return line(dim("no guest here"));
    line(dim(reports::pad_right("guest", 24) + reports::pad_right("state", 10) + reports::pad_left("memory", 10) +
             reports::pad_left("vCPUs", 8)));
    for (const OrderedJson& guest : list) {
      const std::string note = harmless(exact_text(guest, "note"));
      line(reports::pad_right(reports::cut(harmless(exact_text(guest, "vm")), 23), 24) +
           reports::pad_right(harmless(exact_text(guest, "state")), 10) +
           reports::pad_left(to_string(Bytes(whole_of(guest, "memory_bytes"))), 10) +
           reports::pad_left(std::to_string(whole_of(guest, "vcpus")), 8) + protection(guest, style_) +
           (note.empty() ? "" : "  " + bad(note)));
    }
    if (const auto more = whole_of(s_, "guests_left_off"); more > 0) line(dim("and " + std::to_string(more) + " more"));
  }

  void unsettled(const OrderedJson& over) {
    line(bad("! ") + harmless(exact_text(over, "vm")) + "  " + harmless(exact_text(over, "text")) +
         dim("  epoch " + std::to_string(whole_of(over, "epoch"))));
  }

  void migrations() {
    const OrderedJson& jobs = part_of(s_, "migrations");
    if (jobs.empty()) return;
    line();
    for (const OrderedJson& job : jobs) {
      if (exact_text(job, "state") != "ended") {
        text_ += progress_line(job, style_) + "\n";
        for (const std::string& remark : staging_remarks(job)) line("    " + dim(remark));
        continue;
      }
      const reports::MigrationResult m = migration_result(part_of(job, "report"));
      const bool completed = m.outcome == "completed";
      line(reports::paint(style_, completed ? Ink::good : Ink::bad, completed ? "✓ " : "↺ ") + m.vm + " → " + m.to +
           "  " + m.outcome +
           dim((completed ? "  in " + to_string(m.total_time) + ", downtime " + to_string(m.downtime) : "") + ", " +
               to_string(seconds(job, "ended_s_ago")) + " ago"));
      if (!m.reason.empty()) line("    " + reports::cut(m.reason, style_.width - 6));
    }
  }

  void paths() {
    const OrderedJson& list = part_of(s_, "paths");
    if (!list.empty()) line();
    for (const OrderedJson& path : list)
      line(dim("path to ") + harmless(exact_text(path, "peer")) + "  " + harmless(exact_text(path, "text")));
  }

  const OrderedJson& s_;
  const Style& style_;
  std::string text_;
};

}  // namespace

std::string protection(const OrderedJson& guest, const Style& style) {
  if (!flag(guest, "protected")) return {};
  const std::string tie = harmless(exact_text(guest, "tie"));
  if (tie.empty()) return reports::paint(style, Ink::dim, "  protected");
  return "  " + reports::paint(style, Ink::bad, "protected, but cannot fail over: " + tie);
}

std::string render_status(const OrderedJson& status, const Style& style) {
  std::string text = StatusView(status, style).render();
  for (const std::string& line : replication_table(part_of(status, "replications"), style)) text += line + "\n";
  return text;
}

}  // namespace dwcp::cli
