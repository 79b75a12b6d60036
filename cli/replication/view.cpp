#include "cli/replication/view.hpp"

#include <algorithm>

#include "cli/agent/clock.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using reports::Ink;

std::string duration_field(const OrderedJson& object, const char* key) {
  return object.contains(key) && object[key].is_number() ? to_string(from_seconds(number_of(object, key))) : "-";
}
std::string size_field(const OrderedJson& object, const char* key) { return to_string(Bytes(whole_of(object, key))); }
std::string time_field(const OrderedJson& object, const char* key) { return local_time_text(exact_text(object, key)); }

std::string replication_route(const OrderedJson& one) {
  const std::string from = text_of(one, "from");
  return (from.empty() ? "" : from + " → ") + text_of(one, "to");
}

// Empty if all is well.
std::string replication_warning(const OrderedJson& one) {
  if (!exact_text(one, "hook_error").empty()) return "hook failed";
  if (one.value("rpo_missed", false)) return "RPO missed";
  if (whole_of(one, "damaged_bytes") > 0) return "replica damaged";
  if (!exact_text(one, "obstacle").empty() && whole_of(one, "point_count") > 0) return "cannot fail over";
  return part_of(one, "preserved").empty() ? "" : "disks preserved";
}

bool needs_attention(const OrderedJson* one) {
  const std::string state = exact_text(*one, "state");
  return state == "failing" || state == "source_unreachable" || !replication_warning(*one).empty();
}

std::vector<std::string> point_lines(const OrderedJson& points) {
  constexpr std::size_t newest_shown = 5;
  if (points.empty()) return {"none available"};
  std::vector<std::string> lines;
  for (std::size_t i = points.size(); i-- > 0;) {
    if (lines.size() == newest_shown && i > 1)
      lines.push_back("… " + std::to_string(std::exchange(i, 0)) + " more; --json lists all");
    const std::uint64_t sequence = whole_of(points[i], "sequence");
    lines.push_back(time_field(points[i], "time") + (sequence > 0 ? "  #" + std::to_string(sequence) : "") +
                    (points[i].value("quiesced", false) ? "  quiesced" : ""));
  }
  return lines;
}

std::string check_text(const OrderedJson& one) {
  return (one["checked_at"].is_null() ? "never in full" : time_field(one, "checked_at")) +
         (whole_of(one, "damage_found_bytes") > 0 ? "; " + size_field(one, "damage_found_bytes") + " of damage found"
                                                  : "") +
         (one.value("checking", false) ? "; a check is in progress" : "");
}

std::string history_text(const OrderedJson& one) {
  if (number_of(one, "keep_s") == 0) return "none";
  std::string text = "up to " + duration_field(one, "keep_s");
  if (one.contains("keep_space_bytes"))
    text += "; " + size_field(one, "history_bytes") + " of " + size_field(one, "keep_space_bytes") + " used";
  return text;
}

std::string bucket_recovery_outcome(const OrderedJson& job, bool started) {
  const std::string state = exact_text(job, "state"), action = text_of(job, "action"), host = text_of(job, "host");
  if (state == "failed") return text_of(job, "detail");
  if (state != "succeeded") return action + " started on " + host + "; repeat the command to follow it";
  if (action == "discard") return "its downloads on " + host + " are deleted";
  const std::string point = time_field(job, "point"), took = duration_field(job, "took_s");
  if (action == "drill")
    return "drill on " + host + " passed after " + took + ", data age " + duration_field(job, "data_age_s") + ": " +
           text_of(job, "detail");
  const std::string effort = " (" + size_field(job, "downloaded_bytes") + " in " + took + ")";
  if (action == "verify") return "the recovery point of " + point + " is intact" + effort;
  const std::string where = host.empty() ? "is restored" : (started ? "runs on " : "is defined on ") + host;
  return where + ", with its data of " + point + effort;
}

}  // namespace

std::string replication_state(const OrderedJson& replication) {
  std::string state = text_of(replication, "state");
  std::ranges::replace(state, '_', ' ');
  const double total = number_of(replication, "to_compare_bytes");
  const bool verifying = replication.value("verifying", false) && (state == "syncing" || state == "replicating");
  if (verifying) state = "verifying";
  if (total > 0 && (verifying || state == "syncing"))
    state += " " +
             std::to_string(static_cast<int>(100 * std::min(1.0, number_of(replication, "compared_bytes") / total))) +
             " %";
  return state;
}

std::string drill_summary(const OrderedJson& drill) {
  const std::string state = text_of(drill, "state"), detail = text_of(drill, "detail");
  if (state == "running") return "running";
  return state + " after " + duration_field(drill, "recovery_time_s") + ", data age " +
         duration_field(drill, "data_age_s") + (detail.empty() ? "" : ": " + detail);
}

std::vector<std::string> replication_table(const OrderedJson& replications, const reports::Style& style,
                                           std::size_t most) {
  if (replications.empty()) return {};
  std::vector<const OrderedJson*> shown;
  for (const OrderedJson& one : replications) shown.push_back(&one);
  std::ranges::stable_sort(
      shown, {}, [](const OrderedJson* one) { return std::pair(!needs_attention(one), exact_text(*one, "guest")); });
  shown.resize(std::min(shown.size(), most));
  std::size_t name_width = 5, route_width = 11;
  for (const OrderedJson* one : shown) {
    name_width = std::max(name_width, reports::columns(text_of(*one, "guest")));
    route_width = std::max(route_width, reports::columns(replication_route(*one)));
  }
  const auto row = [&](const std::string& name, const std::string& route, const std::string& lag,
                       const std::string& rpo) {
    return "  " + reports::pad_right(name, name_width + 2) + reports::pad_right(route, route_width) +
           reports::pad_left(lag, 10) + reports::pad_left(rpo, 9) + "  ";
  };
  std::vector<std::string> lines{"", paint(style, Ink::dim, row("guest", "replication", "lag", "RPO") + "state")};
  for (const OrderedJson* one : shown) {
    const std::string state = replication_state(*one), warning = replication_warning(*one);
    lines.push_back(
        row(text_of(*one, "guest"), replication_route(*one), duration_field(*one, "lag_s"),
            state == "stopped" ? "-" : duration_field(*one, "rpo_s")) +
        paint(style, needs_attention(one) ? Ink::bad : Ink::plain, state + (warning.empty() ? "" : ", " + warning)));
  }
  if (replications.size() > most)
    lines.push_back("  and " + std::to_string(replications.size() - most) + " more; dwcp replicate lists all");
  return lines;
}

std::string render_replication(const OrderedJson& replication, const reports::Style& style) {
  const OrderedJson& one = replication;
  std::string text = "  " + paint(style, Ink::bold, text_of(one, "guest")) + "  " + replication_route(one) + "  " +
                     replication_state(one) + "\n\n";
  const auto add = [&](const char* name, const std::string& value, Ink ink = Ink::plain) {
    if (!value.empty())
      text += "  " + paint(style, Ink::dim, reports::pad_right(name, 11)) + paint(style, ink, value) + "\n";
  };
  add("hook", text_of(one, "hook_error"), Ink::bad);
  add("problem", text_of(one, "problem"), Ink::bad);
  add("warning", text_of(one, "warning"), Ink::bad);
  if (whole_of(one, "point_count") > 0) add("obstacle", text_of(one, "obstacle"), Ink::bad);
  if (exact_text(one, "state") != "stopped") {
    const bool missed = one.value("rpo_missed", false), automatic = number_of(one, "max_data_loss_s") > 0;
    const std::string hook = text_of(one, "hook");
    add("lag", duration_field(one, "lag_s"));
    add("RPO",
        duration_field(one, "rpo_s") + (missed ? ", missed" : "") + (one.value("quiesce", false) ? "; quiesced" : ""),
        missed ? Ink::bad : Ink::plain);
    if (one.contains("max_data_loss_s"))
      add("failover", (automatic ? "automatic, losing at most " + duration_field(one, "max_data_loss_s") : "manual") +
                          "; start order " + std::to_string(whole_of(one, "start_order")) +
                          (hook.empty() ? "" : "; hook " + hook));
    if (whole_of(one, "sent_bytes") > 0) add("sent", size_field(one, "sent_bytes"));
    if (one.contains("checked_at") && whole_of(one, "point_count") > 0) add("checked", check_text(one));
    add("history", history_text(one));
    if (one.contains("stored_bytes")) add("stored", size_field(one, "stored_bytes"));
    const char* heading = "points";
    for (const std::string& line : point_lines(part_of(one, "points"))) add(std::exchange(heading, ""), line);
    if (whole_of(one, "point_count") == 0 && !exact_text(one, "previous_replica").empty())
      add("", "a failover uses the previous replica, on " + text_of(one, "previous_replica"));
  }
  if (whole_of(one, "kept_point_count") > 0) {
    add("kept", "from before the failover, until " + time_field(one, "kept_until") + " or --commit");
    for (const std::string& line : point_lines(part_of(one, "kept_points"))) add("", line);
  }
  if (const OrderedJson& drills = part_of(one, "drills"); !drills.empty()) {
    add("last drill", time_field(drills.back(), "started_at"));
    add("", drill_summary(drills.back()));
  }
  for (const OrderedJson& disks : part_of(one, "preserved")) {
    add("preserved", size_field(disks, "size_bytes") + " on " + text_of(disks, "host") + " since " +
                         time_field(disks, "time") + ", until --discard");
    for (const OrderedJson& path : part_of(disks, "paths")) add("", printable(path.get<std::string>()));
  }
  return text;
}

std::string render_bucket(const OrderedJson& bucket, const reports::Style& style) {
  std::string text;
  for (const OrderedJson& guest : part_of(bucket, "guests")) {
    const std::uint64_t count = whole_of(guest, "point_count");
    text += "  " + paint(style, Ink::bold, text_of(guest, "guest")) + "  " +
            paint(style, Ink::dim, text_of(guest, "uuid")) + "\n    ";
    text += count == 0 ? "no recovery point\n"
                       : std::to_string(count) + (count == 1 ? " point, of " : " points, up to ") +
                             time_field(guest, "newest_point") + "; " + size_field(guest, "disk_bytes") +
                             " of disks, " + size_field(guest, "stored_bytes") + " stored\n";
    if (const std::string problem = text_of(guest, "problem"); !problem.empty())
      text += "    " + paint(style, Ink::bad, problem) + "\n";
    for (const OrderedJson& point : part_of(guest, "points"))
      text += reports::pad_left("#" + std::to_string(whole_of(point, "sequence")), 10) + "  " +
              time_field(point, "time") + (point.value("quiesced", false) ? "  quiesced\n" : "\n");
  }
  return text.empty() ? "the bucket has no guests\n" : text;
}

std::string bucket_recovery_progress(const OrderedJson& job) {
  const std::string guest = text_of(job, "guest") + ": ";
  if (exact_text(job, "state") == "checking")
    return guest + (exact_text(job, "action") == "drill" ? "booting" : "checking that the original is off");
  if (whole_of(job, "total_bytes") == 0) return guest + "starting";
  return guest + size_field(job, "done_bytes") + " of " + size_field(job, "total_bytes") + ", " +
         size_field(job, "downloaded_bytes") + " downloaded";
}

std::string render_bucket_recovery(const OrderedJson& job, bool started, const reports::Style& style) {
  std::string text =
      "  " + (exact_text(job, "state") == "failed" ? paint(style, Ink::bad, "✗ ") : paint(style, Ink::good, "✓ ")) +
      paint(style, Ink::bold, text_of(job, "guest")) + "  " + bucket_recovery_outcome(job, started) + "\n";
  for (const OrderedJson& path : part_of(job, "images")) text += "    " + printable(path.get<std::string>()) + "\n";
  if (const std::string warning = text_of(job, "warning"); !warning.empty()) text += "    warning: " + warning + "\n";
  return text;
}

}  // namespace dwcp::cli
