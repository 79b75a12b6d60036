#include "cli/replication/view.hpp"

#include <algorithm>

#include "cli/agent/clock.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using api::v1::BucketRecovery;
using api::v1::RecoveryAction;
using api::v1::RecoveryState;
using node::ClusterReplication;
using reports::Ink;
using ReplicationState = ClusterReplication::State;

std::string lag_text(const ClusterReplication& one) { return one.lag ? to_string(*one.lag) : "-"; }

ReplicationState state_named(const std::string& word) {
  return fields::enum_named<ReplicationState>(word).value_or(ReplicationState::stopped);
}

std::string replication_route(const ClusterReplication& one) {
  return (one.from.empty() ? "" : printable(one.from) + " → ") + printable(one.to);
}

// Empty if all is well.
std::string replication_warning(const ClusterReplication& one) {
  if (!one.hook_error.empty()) return "hook failed";
  if (one.rpo_missed) return "RPO missed";
  if (one.replica.damaged > Bytes(0)) return "replica damaged";
  if (!one.replica.obstacle.empty() && one.replica.point_count > 0) return "cannot fail over";
  return one.preserved.empty() ? "" : "disks preserved";
}

bool needs_attention(const ClusterReplication* one) {
  return one->state == ReplicationState::failing || one->state == ReplicationState::source_unreachable ||
         !replication_warning(*one).empty();
}

std::vector<std::string> point_lines(const std::vector<node::ClusterPoint>& points) {
  constexpr std::size_t newest_shown = 5;
  if (points.empty()) return {"none available"};
  std::vector<std::string> lines;
  for (std::size_t i = points.size(); i-- > 0;) {
    if (lines.size() == newest_shown && i > 1)
      lines.push_back("… " + std::to_string(std::exchange(i, 0)) + " more; --json lists all");
    const node::ClusterPoint& point = points[i];
    lines.push_back(local_time_text(point.time) + (point.sequence > 0 ? "  #" + std::to_string(point.sequence) : "") +
                    (point.quiesced ? "  quiesced" : ""));
  }
  return lines;
}

std::string check_text(const ClusterReplication::Replica& replica) {
  return (replica.checked_at ? local_time_text(replica.checked_at) : "never in full") +
         (replica.found > Bytes(0) ? "; " + to_string(replica.found) + " of damage found" : "") +
         (replica.checking ? "; a check is in progress" : "");
}

std::string history_text(const ClusterReplication& one, bool has_space_limit) {
  if (one.settings.keep == Duration(0)) return "none";
  std::string text = "up to " + to_string(one.settings.keep);
  if (has_space_limit)
    text += "; " + to_string(one.replica.history) + " of " + to_string(one.settings.keep_space) + " used";
  return text;
}

std::string failover_text(const node::ReplicationSettings& settings) {
  return (settings.max_data_loss > Duration(0) ? "automatic, losing at most " + to_string(settings.max_data_loss)
                                               : "manual") +
         "; start order " + std::to_string(settings.start_order) +
         (settings.hook.empty() ? "" : "; hook " + printable(settings.hook));
}

// `archive` is null for a replica on a host.
std::string render_details(const ClusterReplication& one, const api::v1::Archive* archive,
                           const reports::Style& style) {
  const ClusterReplication::Replica& replica = one.replica;
  std::string text = "  " + paint(style, Ink::bold, printable(one.guest)) + "  " + replication_route(one) + "  " +
                     replication_state(one) + "\n\n";
  const auto add = [&](const char* name, const std::string& value, Ink ink = Ink::plain) {
    if (!value.empty())
      text += "  " + paint(style, Ink::dim, reports::pad_right(name, 11)) + paint(style, ink, printable(value)) + "\n";
  };
  add("hook", one.hook_error, Ink::bad);
  add("problem", one.source.problem, Ink::bad);
  if (archive) add("warning", archive->warning, Ink::bad);
  if (replica.point_count > 0) add("obstacle", replica.obstacle, Ink::bad);
  if (one.state != ReplicationState::stopped) {
    add("lag", lag_text(one));
    add("RPO",
        to_string(one.settings.rpo) + (one.rpo_missed ? ", missed" : "") + (one.settings.quiesce ? "; quiesced" : ""),
        one.rpo_missed ? Ink::bad : Ink::plain);
    if (!archive) add("failover", failover_text(one.settings));
    if (one.source.sent > Bytes(0)) add("sent", to_string(one.source.sent));
    if (!archive && replica.point_count > 0) add("checked", check_text(replica));
    add("history", history_text(one, !archive));
    if (archive) add("stored", to_string(archive->stored));
    const char* heading = "points";
    for (const std::string& line : point_lines(replica.points)) add(std::exchange(heading, ""), line);
    if (replica.point_count == 0 && !one.previous_replica.empty())
      add("", "a failover uses the previous replica, on " + one.previous_replica);
  }
  if (one.kept.point_count > 0) {
    add("kept", "from before the failover, until " + local_time_text(one.kept.until) + " or --commit");
    for (const std::string& line : point_lines(one.kept.points)) add("", line);
  }
  if (!replica.drills.empty()) {
    add("last drill", local_time_text(replica.drills.back().started));
    add("", drill_summary(replica.drills.back()));
  }
  for (const node::ClusterPreserved& disks : one.preserved) {
    add("preserved",
        to_string(disks.size) + " on " + disks.host + " since " + local_time_text(disks.time) + ", until --discard");
    for (const std::string& path : disks.paths) add("", path);
  }
  return text;
}

std::string bucket_recovery_outcome(const BucketRecovery& job, bool started) {
  if (job.state == RecoveryState::failed) return job.detail;
  if (job.state != RecoveryState::succeeded)
    return fields::word(job.action) + " started on " + job.host + "; repeat the command to follow it";
  if (job.action == RecoveryAction::discard) return "its downloads on " + job.host + " are deleted";
  const std::string point = local_time_text(job.point), took = to_string(job.took);
  if (job.action == RecoveryAction::drill)
    return "drill on " + job.host + " passed after " + took + ", data age " + to_string(job.data_age) + ": " +
           job.detail;
  const std::string effort = " (" + to_string(job.downloaded) + " in " + took + ")";
  if (job.action == RecoveryAction::verify) return "the recovery point of " + point + " is intact" + effort;
  const std::string where = job.host.empty() ? "is restored" : (started ? "runs on " : "is defined on ") + job.host;
  return where + ", with its data of " + point + effort;
}

}  // namespace

ClusterReplication replication_of(const api::v1::Archive& archive) {
  ClusterReplication one = replication_of(
      node::messages::ControlStatus::Replication{archive.guest, archive.from, archive.to, archive.state,
                                                 archive.problem, archive.lag, archive.rpo, archive.rpo_missed});
  one.settings.keep = archive.keep;
  one.settings.quiesce = archive.quiesce;
  one.source.sent = archive.sent;
  one.replica.point_count = archive.point_count;
  one.replica.points = archive.points;
  return one;
}

ClusterReplication replication_of(const node::messages::ControlStatus::Replication& line) {
  ClusterReplication one;
  one.guest = line.guest;
  one.from = line.from;
  one.to = line.to;
  one.state = state_named(line.state);
  one.source.problem = line.problem;
  one.lag = line.lag;
  one.settings.rpo = line.rpo;
  one.rpo_missed = line.rpo_missed;
  return one;
}

std::string replication_state(const ClusterReplication& one) {
  const ClusterReplication::Source& source = one.source;
  const bool is_syncing = one.state == ReplicationState::syncing;
  const bool verifying = source.verifying && (is_syncing || one.state == ReplicationState::replicating);
  std::string state = verifying ? "verifying" : fields::word(one.state);
  std::ranges::replace(state, '_', ' ');
  if (source.to_compare == Bytes(0) || !(verifying || is_syncing)) return state;
  const double share = static_cast<double>(source.compared.value) / static_cast<double>(source.to_compare.value);
  return state + " " + std::to_string(static_cast<int>(100 * std::min(1.0, share))) + " %";
}

std::string drill_summary(const node::ClusterDrill& drill) {
  if (drill.state == "running") return "running";
  return printable(drill.state + " after " + to_string(drill.recovery_time) + ", data age " +
                   to_string(drill.data_age) + (drill.detail.empty() ? "" : ": " + drill.detail));
}

std::vector<std::string> replication_table(const std::vector<ClusterReplication>& replications,
                                           const reports::Style& style, std::size_t most) {
  if (replications.empty()) return {};
  std::vector<const ClusterReplication*> shown;
  shown.reserve(replications.size());
  for (const ClusterReplication& one : replications) shown.push_back(&one);
  std::ranges::stable_sort(shown, {},
                           [](const ClusterReplication* one) { return std::pair(!needs_attention(one), one->guest); });
  shown.resize(std::min(shown.size(), most));
  std::size_t name_width = 5, route_width = 11;
  for (const ClusterReplication* one : shown) {
    name_width = std::max(name_width, reports::columns(printable(one->guest)));
    route_width = std::max(route_width, reports::columns(replication_route(*one)));
  }
  const auto row = [&](const std::string& name, const std::string& route, const std::string& lag,
                       const std::string& rpo) {
    return "  " + reports::pad_right(name, name_width + 2) + reports::pad_right(route, route_width) +
           reports::pad_left(lag, 10) + reports::pad_left(rpo, 9) + "  ";
  };
  std::vector<std::string> lines{"", paint(style, Ink::dim, row("guest", "replication", "lag", "RPO") + "state")};
  for (const ClusterReplication* one : shown) {
    const std::string state = replication_state(*one), warning = replication_warning(*one);
    lines.push_back(
        row(printable(one->guest), replication_route(*one), lag_text(*one),
            one->state == ReplicationState::stopped ? "-" : to_string(one->settings.rpo)) +
        paint(style, needs_attention(one) ? Ink::bad : Ink::plain, state + (warning.empty() ? "" : ", " + warning)));
  }
  if (replications.size() > most)
    lines.push_back("  and " + std::to_string(replications.size() - most) + " more; dwcp replicate lists all");
  return lines;
}

std::string render_replication(const ClusterReplication& one, const reports::Style& style) {
  return render_details(one, nullptr, style);
}

std::string render_archive(const api::v1::Archive& archive, const reports::Style& style) {
  return render_details(replication_of(archive), &archive, style);
}

std::string render_bucket(const api::v1::Bucket& bucket, const reports::Style& style) {
  std::string text;
  for (const api::v1::BucketGuest& guest : bucket.guests) {
    const std::uint64_t count = guest.point_count;
    text += "  " + paint(style, Ink::bold, printable(guest.guest)) + "  " +
            paint(style, Ink::dim, printable(guest.uuid)) + "\n    ";
    text += count == 0 ? "no recovery point\n"
                       : std::to_string(count) + (count == 1 ? " point, of " : " points, up to ") +
                             local_time_text(guest.newest_point) + "; " + to_string(guest.disk) + " of disks, " +
                             to_string(guest.stored) + " stored\n";
    if (!guest.problem.empty()) text += "    " + paint(style, Ink::bad, printable(guest.problem)) + "\n";
    for (const node::ClusterPoint& point : guest.points)
      text += reports::pad_left("#" + std::to_string(point.sequence), 10) + "  " + local_time_text(point.time) +
              (point.quiesced ? "  quiesced\n" : "\n");
  }
  return text.empty() ? "the bucket has no guests\n" : text;
}

std::string bucket_recovery_progress(const BucketRecovery& job) {
  const std::string guest = printable(job.guest) + ": ";
  if (job.state == RecoveryState::checking)
    return guest + (job.action == RecoveryAction::drill ? "booting" : "checking that the original is off");
  if (job.total == Bytes(0)) return guest + "starting";
  return guest + to_string(job.done) + " of " + to_string(job.total) + ", " + to_string(job.downloaded) + " downloaded";
}

std::string render_bucket_recovery(const BucketRecovery& job, bool started, const std::vector<std::string>& images,
                                   const reports::Style& style) {
  std::string text =
      "  " + (job.state == RecoveryState::failed ? paint(style, Ink::bad, "✗ ") : paint(style, Ink::good, "✓ ")) +
      paint(style, Ink::bold, printable(job.guest)) + "  " + printable(bucket_recovery_outcome(job, started)) + "\n";
  for (const std::string& path : images) text += "    " + printable(path) + "\n";
  if (!job.warning.empty()) text += "    warning: " + printable(job.warning) + "\n";
  return text;
}

}  // namespace dwcp::cli
