#include "cli/agent/cluster_view.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <set>

#include "cli/agent/view.hpp"
#include "cli/replication/view.hpp"
#include "engine/base/printable.hpp"
#include "engine/node/state/inventory.hpp"

namespace dwcp::cli {
namespace {

using api::v1::Host;
using api::v1::State;
using node::ClusterGuest;
using node::ClusterMigration;
using node::Presence;
using reports::Ink;
using reports::Style;
using Lines = std::vector<std::string>;

constexpr std::size_t name_width_max = 24;
constexpr std::size_t ended_max = 5, paths_max = 12, replications_max = 12;  // lines
constexpr std::size_t all_lines = ~std::size_t{0};

std::string counted(std::uint64_t count, const std::string& what) {
  return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

// Between two timestamps of the API.
Duration between(const std::string& from, const std::string& to) {
  const auto begin = node::parse_timestamp(from), end = node::parse_timestamp(to);
  return begin && end ? std::max<Duration>(Duration(0), *end - *begin) : Duration(0);
}

ControlJob job_with_source(const ClusterMigration& migration) {
  ControlJob job = job_of(migration);
  job.vm = printable(migration.guest) + " " + printable(migration.from);
  return job;
}

class ClusterView {
 public:
  ClusterView(const State& state, const Style& style) : s_(state), style_(style) {
    for (const ClusterGuest& guest : s_.guests) {
      guests_[printable(guest.host)].push_back(&guest);
      guest_width_ = std::max(guest_width_, reports::columns(label(guest)));
    }
    guest_width_ = std::min(guest_width_, name_width_max);
    for (const Host& host : s_.hosts) {
      host_width_ = std::max(host_width_, reports::columns(printable(host.name)));
      if (host.state != Presence::alive) silent_.insert(printable(host.name));
    }
    host_width_ = std::min(host_width_, name_width_max);
  }

  std::string render(std::size_t rows) {
    add(head());
    add(moving(rows == 0 ? all_lines : rows / 3));
    add(notes(rows == 0 ? all_lines : rows / 4));
    add(replication_table(s_.replications, style_, rows == 0 ? replications_max : rows / 6));
    add({""});
    // Of each host's guests as many lines as there is room for.
    const std::size_t room = rows == 0 ? all_lines : rows - std::min(rows, lines_.size() + 1);
    Lines hosts;
    for (const std::size_t guest_lines : {all_lines, std::size_t{3}, std::size_t{2}, std::size_t{1}, std::size_t{0}}) {
      hosts = host_lines(guest_lines);
      if (hosts.size() <= room) break;
    }
    add(shortened(std::move(hosts), room, "host"));
    add_if_room(ended(s_.migrations, true), rows);
    add_if_room(paths(), rows);
    return text();
  }

  std::string guests() {
    for (const ClusterGuest& guest : s_.guests) {
      const std::string state = fields::word(guest.state);
      lines_.push_back("  " + reports::paint(style_, Ink::bold, printable(guest.name)) + "  " +
                       (state == "running" ? state : bad(state)) + place(guest) +
                       (guest.memory > Bytes(0) ? dim("  " + size(guest)) : "") +
                       protection(guest.restarts, guest.tie, style_));
      lines_.push_back("  " + dim(printable(guest.uuid)));
      if (const std::string index = printable(guest.disk_index); !index.empty())
        lines_.push_back("  disk index " +
                         (index == "failed" ? bad(index) + dim("; migrate --dry-run says why") : index));
      if (const std::string note = printable(guest.note); !note.empty()) lines_.push_back("  " + bad("! ") + note);
    }
    add(replication_table(s_.replications, style_));
    add(moving(all_lines));
    add(ended(s_.migrations, false));
    return text();
  }

 private:
  std::string dim(const std::string& words) const { return reports::paint(style_, Ink::dim, words); }
  std::string bad(const std::string& words) const { return reports::paint(style_, Ink::bad, words); }
  void add(const Lines& more) { lines_.insert(lines_.end(), more.begin(), more.end()); }
  void add_if_room(const Lines& more, std::size_t rows) {
    if (rows == 0 || lines_.size() + more.size() < rows) add(more);
  }
  std::string text() const {
    std::string all;
    for (const std::string& line : lines_) all += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
    return all;
  }

  static Lines shortened(Lines lines, std::size_t most, const std::string& what) {
    if (lines.size() <= most) return lines;
    const std::size_t kept = std::max<std::size_t>(most, 1) - 1, left = lines.size() - kept;
    lines.resize(kept);
    lines.push_back("  and " + counted(left, what) + " more");
    return lines;
  }

  Lines head() const {
    const api::v1::ClusterSummary& cluster = s_.cluster;
    const std::uint64_t hosts = cluster.hosts, alive = cluster.hosts_alive;
    const std::string silent =
        alive < hosts
            ? "  " + bad(std::to_string(hosts - alive) + (hosts - alive == 1 ? " does" : " do") + " not answer")
            : "";
    return {"  " + reports::paint(style_, Ink::bold, printable(cluster.cluster)) + "  " +
            counted(cluster.guests, "guest") + " on " + counted(hosts, "host") + silent +
            dim("  as seen by " + printable(cluster.answered_by))};
  }

  Lines moving(std::size_t most) const {
    Lines lines;
    for (const ClusterMigration& migration : s_.migrations)
      if (migration.state != node::JobState::ended)
        lines.push_back(silent_.contains(printable(migration.from))
                            ? without_word(migration)
                            : progress_line(job_with_source(migration), style_));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), most, "migration");
    for (const ClusterMigration& migration : s_.migrations)
      for (const std::string& remark : staging_remarks(job_of(migration)))
        if (lines.size() < most) lines.push_back("  " + dim(printable(migration.guest) + ": " + remark));
    lines.insert(lines.begin(), "");
    return lines;
  }

  // What its source said last is no news of it.
  std::string without_word(const ClusterMigration& m) const {
    const std::string from = printable(m.from);
    return "  " + bad("! ") +
           reports::cut(printable(m.guest) + "  " + from + " → " + printable(m.to) + "  status unknown: " + from +
                            " does not answer",
                        style_.width - 4);
  }

  Lines notes(std::size_t most) const {
    Lines lines;
    for (const ClusterGuest& guest : s_.guests)
      if (const std::string note = printable(guest.note); !note.empty())
        lines.push_back("  " + bad("! ") +
                        reports::cut(printable(guest.name) + place(guest) + ": " + note, style_.width - 4));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), most, "guest");
    const auto is_duplicated = [](const ClusterGuest& guest) { return !guest.duplicates.empty(); };
    if (std::ranges::any_of(s_.guests, is_duplicated)) lines.push_back("    " + bad("run dwcp doctor for the remedy"));
    lines.insert(lines.begin(), "");
    return lines;
  }

  // Those that do not answer first when not all are shown.
  Lines host_lines(std::size_t guest_lines) const {
    std::vector<const Host*> hosts;
    for (const Host& host : s_.hosts) hosts.push_back(&host);
    if (guest_lines == 0)
      std::ranges::stable_partition(hosts, [](const Host* host) { return host->state != Presence::alive; });
    Lines lines{dim("  " + reports::pad_right("host", host_width_) + "  guests  memory free        CPUs busy")};
    for (const Host* host : hosts) {
      lines.push_back(host_line(*host));
      const auto mine = guests_.find(printable(host->name));
      if (guest_lines > 0 && mine != guests_.end()) {
        const Lines names = in_columns(mine->second, guest_lines);
        lines.insert(lines.end(), names.begin(), names.end());
      }
    }
    return lines;
  }

  std::string host_line(const Host& host) const {
    const bool is_alive = host.state == Presence::alive;
    const node::HostFigures& known = host.figures;
    char busy[32] = "-";
    if (known.processors_used && known.processors)
      std::snprintf(busy, sizeof busy, "%.1f of %u", *known.processors_used, *known.processors);
    const std::string name = reports::cut(printable(host.name), host_width_);
    const std::string figures = "  " + reports::pad_left(host.has_figures ? std::to_string(known.guests) : "-", 6) +
                                "  " + reports::pad_left(known.memory_free ? to_string(*known.memory_free) : "-", 11) +
                                "  " + reports::pad_left(busy, 15);
    std::string remark;
    if (!is_alive)
      remark = silence(host);
    else if (host.has_figures && node::is_hypervisor_down(host.text, known))
      remark = "hypervisor does not respond";
    else if (host.has_figures && !known.ready)
      remark = "not ready";
    else if (!known.takes_guests)
      remark = maintenance_text(known);
    const std::size_t used = 2 + host_width_ + reports::columns(figures) + 2;
    const std::size_t room = style_.width > used ? style_.width - used : 0;
    const std::string plain = reports::pad_right(name, host_width_);
    return "  " + (is_alive ? reports::paint(style_, Ink::bold, plain) : bad(plain)) +
           (is_alive ? figures : dim(figures)) + (remark.empty() ? "" : "  " + bad(reports::cut(remark, room)));
  }

  static std::string silence(const Host& host) {
    if (!host.known_ago) return "never seen";
    return fields::word(host.state) + " " + to_string(std::chrono::floor<std::chrono::seconds>(*host.known_ago));
  }

  static std::string place(const ClusterGuest& guest) {
    const std::string host = printable(guest.host);
    return host.empty() ? "" : " on " + host;
  }

  static std::string size(const ClusterGuest& guest) {
    return to_string(guest.memory) + " · " + counted(guest.vcpus, "vCPU");
  }

  static std::string label(const ClusterGuest& guest) {
    const std::string state = fields::word(guest.state);
    return printable(guest.name) + (state == "running" ? "" : " (" + state + ")");
  }

  Lines in_columns(const std::vector<const ClusterGuest*>& guests, std::size_t most) const {
    const std::size_t columns = std::max<std::size_t>(1, (style_.width - 4) / (guest_width_ + 2));
    const std::size_t room = most == all_lines ? guests.size() : std::min(guests.size(), most * columns);
    // The last place says how many are left out.
    const std::size_t shown = room < guests.size() ? room - 1 : room;
    Lines lines;
    for (std::size_t i = 0; i < shown + (shown < guests.size()); ++i) {
      const std::string text = i < shown ? label(*guests[i]) : "+ " + std::to_string(guests.size() - shown);
      if (i % columns == 0) lines.emplace_back("  ");
      const std::string name = reports::cut(text, guest_width_);
      const std::string gap(guest_width_ - std::min(guest_width_, reports::columns(name)), ' ');
      lines.back() += "  " + (i < shown && guests[i]->state == node::Running::running ? name : dim(name)) + gap;
    }
    return lines;
  }

  Lines ended(const std::vector<ClusterMigration>& migrations, bool short_of_reasons) const {
    Lines lines;
    for (const ClusterMigration& m : migrations) {
      if (m.state != node::JobState::ended) continue;
      if (lines.size() >= ended_max) break;
      const std::string outcome = printable(m.outcome), reason = printable(m.reason);
      const bool completed = outcome == "completed";
      const reports::MigrationResult report = migration_result(m.report);
      const std::string how =
          completed ? "in " + to_string(report.total_time) + ", downtime " + to_string(report.downtime) : outcome;
      const std::string ago = to_string(std::chrono::floor<std::chrono::seconds>(between(m.ended_at, s_.cluster.time)));
      const std::string line = printable(m.guest) + "  " + printable(m.from) + " → " + printable(m.to) + "  " + how +
                               ", " + ago + " ago" + (reason.empty() || !short_of_reasons ? "" : ": " + reason);
      lines.push_back("  " + reports::paint(style_, completed ? Ink::good : Ink::bad, completed ? "✓ " : "↺ ") +
                      reports::cut(line, style_.width - 4));
      if (!reason.empty() && !short_of_reasons) lines.push_back("    " + reason);
    }
    if (!lines.empty()) lines.insert(lines.begin(), "");
    return lines;
  }

  Lines paths() const {
    Lines lines;
    for (const node::ClusterPath& path : s_.paths)
      lines.push_back("  " +
                      reports::cut(printable(path.from) + " → " + printable(path.to) + "  " + printable(path.text),
                                   style_.width - 2));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), paths_max, "path");
    lines.insert(lines.begin(), "");
    return lines;
  }

  const State& s_;
  const Style& style_;
  std::map<std::string, std::vector<const ClusterGuest*>> guests_;  // by host
  std::set<std::string> silent_;                                    // hosts
  std::size_t guest_width_ = 8, host_width_ = 4;
  Lines lines_;
};

}  // namespace

std::string render_cluster(const State& state, const Style& style, std::size_t rows) {
  return ClusterView(state, style).render(rows);
}

std::string render_guests(const State& state, const Style& style) { return ClusterView(state, style).guests(); }

State only_guest(State state, const std::string& guest) {
  std::erase_if(state.guests, [&](const ClusterGuest& one) { return one.name != guest && one.uuid != guest; });
  const auto is_other = [&](const auto& one) { return one.guest != guest && one.uuid != guest; };
  std::erase_if(state.migrations, is_other);
  std::erase_if(state.replications, is_other);
  return state;
}

State with_waiting(State state, const api::v1::Registry& registry) {
  for (const api::v1::WaitingGuest& one : registry.waiting) {
    const auto known = std::ranges::find(state.guests, one.uuid, &ClusterGuest::uuid);
    ClusterGuest& guest =
        known == state.guests.end() ? state.guests.emplace_back(ClusterGuest{one.uuid, one.name, ""}) : *known;
    guest.host.clear();
    guest.state = node::Running::off;
    guest.note = "down: " + one.text;
    guest.restarts = true;
  }
  return state;
}

bool has_others(const State& state) {
  return std::ranges::any_of(state.hosts, [&](const Host& host) {
    return host.name != state.cluster.answered_by && host.state != Presence::unknown;
  });
}

}  // namespace dwcp::cli
