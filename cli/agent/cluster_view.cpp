#include "cli/agent/cluster_view.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <set>

#include "cli/agent/foreign_json.hpp"
#include "cli/agent/view.hpp"
#include "cli/replication/view.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;
using reports::Style;
using Lines = std::vector<std::string>;

constexpr std::size_t name_width_max = 24;
constexpr std::size_t ended_max = 5, paths_max = 12, replications_max = 12;  // lines
constexpr std::size_t all_lines = ~std::size_t{0};

bool is_known(const OrderedJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number();
}
bool is_no(const OrderedJson& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && *found == false;
}
std::string counted(std::uint64_t count, const std::string& what) {
  return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

// Seconds between two times of RFC 3339 as the API writes them.
Duration between(const std::string& from, const std::string& to) {
  const auto at = [](const std::string& text) {
    int year = 0, month = 0, day = 0, hour = 0, minute = 0;
    double second = 0;
    if (std::sscanf(text.c_str(), "%d-%d-%dT%d:%d:%lfZ", &year, &month, &day, &hour, &minute, &second) != 6)
      return Duration(0);
    const std::chrono::year_month_day date(std::chrono::year(year), std::chrono::month(static_cast<unsigned>(month)),
                                           std::chrono::day(static_cast<unsigned>(day)));
    return Duration(std::chrono::sys_days(date).time_since_epoch()) + std::chrono::hours(hour) +
           std::chrono::minutes(minute) + from_seconds(second);
  };
  return std::max(Duration(0), at(to) - at(from));
}

// As the control protocol tells of it.
OrderedJson job_of(const OrderedJson& migration) {
  OrderedJson job = migration;
  job["vm"] = text_of(migration, "guest") + " " + text_of(migration, "from");
  return job;
}

class ClusterView {
 public:
  ClusterView(const OrderedJson& state, const Style& style) : s_(state), style_(style) {
    for (const OrderedJson& guest : part_of(s_, "guests")) {
      guests_[text_of(guest, "host")].push_back(&guest);
      guest_width_ = std::max(guest_width_, reports::columns(label(guest)));
    }
    guest_width_ = std::min(guest_width_, name_width_max);
    for (const OrderedJson& host : part_of(s_, "hosts")) {
      host_width_ = std::max(host_width_, reports::columns(text_of(host, "name")));
      if (text_of(host, "state") != "alive") silent_.insert(text_of(host, "name"));
    }
    host_width_ = std::min(host_width_, name_width_max);
  }

  std::string render(std::size_t rows) {
    add(head());
    add(moving(rows == 0 ? all_lines : rows / 3));
    add(notes(rows == 0 ? all_lines : rows / 4));
    add(replication_table(part_of(s_, "replications"), style_, rows == 0 ? replications_max : rows / 6));
    add({""});
    // Of each host's guests as many lines as there is room for.
    const std::size_t room = rows == 0 ? all_lines : rows - std::min(rows, lines_.size() + 1);
    Lines hosts;
    for (const std::size_t guest_lines : {all_lines, std::size_t{3}, std::size_t{2}, std::size_t{1}, std::size_t{0}}) {
      hosts = host_lines(guest_lines);
      if (hosts.size() <= room) break;
    }
    add(shortened(std::move(hosts), room, "host"));
    add_if_room(ended(part_of(s_, "migrations"), true), rows);
    add_if_room(paths(), rows);
    return text();
  }

  std::string guests() {
    for (const OrderedJson& guest : part_of(s_, "guests")) {
      const std::string state = text_of(guest, "state");
      lines_.push_back("  " + reports::paint(style_, Ink::bold, text_of(guest, "name")) + "  " +
                       (state == "running" ? state : bad(state)) + place(guest) +
                       (is_known(guest, "memory_bytes") ? dim("  " + size(guest)) : "") + protection(guest, style_));
      lines_.push_back("  " + dim(text_of(guest, "uuid")));
      if (const std::string note = text_of(guest, "note"); !note.empty()) lines_.push_back("  " + bad("! ") + note);
    }
    add(replication_table(part_of(s_, "replications"), style_));
    add(moving(all_lines));
    add(ended(part_of(s_, "migrations"), false));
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
    const OrderedJson& cluster = part_of(s_, "cluster");
    const std::uint64_t hosts = whole_of(cluster, "hosts"), alive = whole_of(cluster, "hosts_alive");
    const std::string silent =
        alive < hosts
            ? "  " + bad(std::to_string(hosts - alive) + (hosts - alive == 1 ? " does" : " do") + " not answer")
            : "";
    return {"  " + reports::paint(style_, Ink::bold, text_of(cluster, "cluster")) + "  " +
            counted(whole_of(cluster, "guests"), "guest") + " on " + counted(hosts, "host") + silent +
            dim("  as seen by " + text_of(cluster, "answered_by"))};
  }

  Lines moving(std::size_t most) const {
    Lines lines;
    for (const OrderedJson& migration : part_of(s_, "migrations"))
      if (text_of(migration, "state") != "ended")
        lines.push_back(silent_.contains(text_of(migration, "from")) ? without_word(migration)
                                                                     : progress_line(job_of(migration), style_));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), most, "migration");
    for (const OrderedJson& migration : part_of(s_, "migrations"))
      for (const std::string& remark : staging_remarks(migration))
        if (lines.size() < most) lines.push_back("  " + dim(text_of(migration, "guest") + ": " + remark));
    lines.insert(lines.begin(), "");
    return lines;
  }

  // What its source said last is no news of it.
  std::string without_word(const OrderedJson& m) const {
    const std::string from = text_of(m, "from");
    return "  " + bad("! ") +
           reports::cut(text_of(m, "guest") + "  " + from + " → " + text_of(m, "to") + "  status unknown: " + from +
                            " does not answer",
                        style_.width - 4);
  }

  Lines notes(std::size_t most) const {
    Lines lines;
    for (const OrderedJson& guest : part_of(s_, "guests"))
      if (const std::string note = text_of(guest, "note"); !note.empty())
        lines.push_back("  " + bad("! ") +
                        reports::cut(text_of(guest, "name") + place(guest) + ": " + note, style_.width - 4));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), most, "guest");
    const auto is_duplicated = [](const OrderedJson& guest) { return !part_of(guest, "duplicates").empty(); };
    if (const OrderedJson& guests = part_of(s_, "guests"); std::any_of(guests.begin(), guests.end(), is_duplicated))
      lines.push_back("    " + bad("run dwcp doctor for the remedy"));
    lines.insert(lines.begin(), "");
    return lines;
  }

  // Those that do not answer first when not all are shown.
  Lines host_lines(std::size_t guest_lines) const {
    std::vector<const OrderedJson*> hosts;
    for (const OrderedJson& host : part_of(s_, "hosts")) hosts.push_back(&host);
    if (guest_lines == 0)
      std::ranges::stable_partition(hosts, [](const OrderedJson* host) { return text_of(*host, "state") != "alive"; });
    Lines lines{dim("  " + reports::pad_right("host", host_width_) + "  guests  memory free        CPUs busy")};
    for (const OrderedJson* host : hosts) {
      lines.push_back(host_line(*host));
      const auto mine = guests_.find(text_of(*host, "name"));
      if (guest_lines > 0 && mine != guests_.end()) {
        const Lines names = in_columns(mine->second, guest_lines);
        lines.insert(lines.end(), names.begin(), names.end());
      }
    }
    return lines;
  }

  std::string host_line(const OrderedJson& host) const {
    const std::string state = text_of(host, "state");
    const auto memory = [&](const char* key) {
      return is_known(host, key) ? to_string(Bytes(whole_of(host, key))) : std::string("-");
    };
    char busy[32] = "-";
    if (is_known(host, "processors_used") && is_known(host, "processors"))
      std::snprintf(busy, sizeof busy, "%.1f of %llu", number_of(host, "processors_used"),
                    static_cast<unsigned long long>(whole_of(host, "processors")));
    const std::string name = reports::cut(text_of(host, "name"), host_width_);
    const std::string figures =
        "  " + reports::pad_left(is_known(host, "guests") ? std::to_string(whole_of(host, "guests")) : "-", 6) + "  " +
        reports::pad_left(memory("memory_free_bytes"), 11) + "  " + reports::pad_left(busy, 15);
    std::string remark;
    if (state != "alive")
      remark = silence(host);
    else if (is_no(host, "ready"))
      remark = "not ready";
    else if (is_no(host, "takes_guests"))
      remark = "maintenance";
    const std::size_t used = 2 + host_width_ + reports::columns(figures) + 2;
    const std::size_t room = style_.width > used ? style_.width - used : 0;
    const std::string plain = reports::pad_right(name, host_width_);
    return "  " + (state == "alive" ? reports::paint(style_, Ink::bold, plain) : bad(plain)) +
           (state == "alive" ? figures : dim(figures)) + (remark.empty() ? "" : "  " + bad(reports::cut(remark, room)));
  }

  static std::string silence(const OrderedJson& host) {
    const std::string state = text_of(host, "state");
    if (!is_known(host, "known_s_ago")) return "never seen";
    return state + " " +
           to_string(std::chrono::floor<std::chrono::seconds>(from_seconds(number_of(host, "known_s_ago"))));
  }

  static std::string place(const OrderedJson& guest) {
    const std::string host = text_of(guest, "host");
    return host.empty() ? "" : " on " + host;
  }

  static std::string size(const OrderedJson& guest) {
    return to_string(Bytes(whole_of(guest, "memory_bytes"))) + " · " + counted(whole_of(guest, "vcpus"), "vCPU");
  }

  static std::string label(const OrderedJson& guest) {
    const std::string state = text_of(guest, "state");
    return text_of(guest, "name") + (state == "running" ? "" : " (" + state + ")");
  }

  Lines in_columns(const std::vector<const OrderedJson*>& guests, std::size_t most) const {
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
      lines.back() += "  " + (i < shown && text_of(*guests[i], "state") == "running" ? name : dim(name)) + gap;
    }
    return lines;
  }

  Lines ended(const OrderedJson& migrations, bool short_of_reasons) const {
    Lines lines;
    const std::string now = text_of(part_of(s_, "cluster"), "time");
    for (const OrderedJson& m : migrations) {
      if (text_of(m, "state") != "ended") continue;
      if (lines.size() >= ended_max) break;
      const std::string outcome = text_of(m, "outcome"), reason = text_of(m, "reason");
      const bool completed = outcome == "completed";
      const OrderedJson& report = part_of(m, "report");
      const std::string how = completed ? "in " + to_string(from_seconds(number_of(report, "total_time_s"))) +
                                              ", downtime " + to_string(from_seconds(number_of(report, "downtime_s")))
                                        : outcome;
      const std::string ago = to_string(std::chrono::floor<std::chrono::seconds>(between(text_of(m, "ended_at"), now)));
      const std::string line = text_of(m, "guest") + "  " + text_of(m, "from") + " → " + text_of(m, "to") + "  " + how +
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
    for (const OrderedJson& path : part_of(s_, "paths"))
      lines.push_back("  " +
                      reports::cut(text_of(path, "from") + " → " + text_of(path, "to") + "  " + text_of(path, "text"),
                                   style_.width - 2));
    if (lines.empty()) return lines;
    lines = shortened(std::move(lines), paths_max, "path");
    lines.insert(lines.begin(), "");
    return lines;
  }

  const OrderedJson& s_;
  const Style& style_;
  std::map<std::string, std::vector<const OrderedJson*>> guests_;  // by host
  std::set<std::string> silent_;                                   // hosts
  std::size_t guest_width_ = 8, host_width_ = 4;
  Lines lines_;
};

}  // namespace

std::string render_cluster(const OrderedJson& state, const Style& style, std::size_t rows) {
  return ClusterView(state, style).render(rows);
}

std::string render_guests(const OrderedJson& state, const Style& style) { return ClusterView(state, style).guests(); }

OrderedJson only_guest(OrderedJson state, const std::string& guest) {
  const auto keep = [&](const char* list, const char* name) {
    OrderedJson kept = OrderedJson::array();
    for (const OrderedJson& one : part_of(state, list))
      if (text_of(one, name) == guest || text_of(one, "uuid") == guest) kept.push_back(one);
    state[list] = std::move(kept);
  };
  keep("guests", "name");
  keep("migrations", "guest");
  if (state.contains("replications")) keep("replications", "guest");
  return state;
}

OrderedJson with_waiting(OrderedJson state, const OrderedJson& registry) {
  OrderedJson guests = part_of(state, "guests");
  for (const OrderedJson& one : part_of(registry, "waiting")) {
    const auto is_it = [&](const OrderedJson& guest) { return text_of(guest, "uuid") == text_of(one, "uuid"); };
    const auto known = std::ranges::find_if(guests, is_it);
    OrderedJson& guest = known == guests.end() ? guests.emplace_back(one) : *known;
    guest.update({{"host", ""}, {"state", "off"}, {"note", "down: " + text_of(one, "text")}, {"protected", true}});
  }
  state["guests"] = std::move(guests);
  return state;
}

bool has_others(const OrderedJson& state) {
  const std::string own = text_of(part_of(state, "cluster"), "answered_by");
  return std::ranges::any_of(part_of(state, "hosts"), [&](const OrderedJson& host) {
    return text_of(host, "name") != own && text_of(host, "state") != "unknown";
  });
}

}  // namespace dwcp::cli
