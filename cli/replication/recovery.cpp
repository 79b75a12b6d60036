#include <algorithm>
#include <charconv>
#include <map>

#include "cli/agent/clock.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/requests.hpp"
#include "cli/replication/restore.hpp"
#include "cli/replication/sync.hpp"
#include "cli/replication/view.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

// One guest of a failover or a drill. update() takes its replication's news, and returns true once it is final.
struct FailoverEntry : v1::GuestFailover {
  std::optional<std::uint64_t> kept_point_count = {};

  bool has_recovered() const { return error.empty(); }

  bool update(const node::ClusterReplication& replication) {
    const bool is_failing_over = replication.state == node::ClusterReplication::State::failing_over;
    bool has_succeeded = job.empty();
    for (const node::ClusterFailoverJob& known : replication.jobs) {
      if (known.id != job) continue;
      point = known.point;
      error = known.error;
      if (known.state == node::ClusterFailoverJob::State::failed) return true;
      has_succeeded = known.state == node::ClusterFailoverJob::State::succeeded;
    }
    if (has_succeeded && replication.from == to && !is_failing_over) {
      kept_point_count = replication.kept.point_count;
      if (!replication.hook_error.empty()) error = "it runs on " + to + ", but " + replication.hook_error;
      return true;
    }
    if (is_failing_over) error = replication.replica.obstacle;
    return !error.empty();
  }

  std::string outcome(bool detached) const {
    return (detached ? "is starting on " : "runs on ") + to +
           (point ? ", with its data of " + local_time_text(point) : "");
  }

  std::string hint() const {
    if (!kept_point_count) return {};
    if (*kept_point_count == 0) return "no other recovery point is kept, so this failover cannot be undone";
    return std::to_string(*kept_point_count) + " recovery points are kept until --keep ends, or until 'dwcp failover " +
           guest + " --commit'";
  }

  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): the table of a derived message
  void describe(fields::Table& field) {
    GuestFailover::describe(field);
    field("kept_point_count", kept_point_count).omit_if_empty();
  }
};

struct DrillEntry : v1::GuestDrill {
  bool has_recovered() const { return error.empty() && drill && drill->state != "failed"; }

  bool update(const node::ClusterReplication& replication) {
    for (const node::ClusterDrill& known : replication.replica.drills)
      if (known.id == drill.value().id) drill = known;
    return drill.value().state != "running";
  }

  std::string outcome(bool /*detached*/) const { return "drill on " + to + " " + drill_summary(drill.value()); }
  static std::string hint() { return {}; }
};

void print_recovery(const auto& entry, bool detached) {
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  std::cout << "  "
            << (entry.has_recovered() ? paint(style, reports::Ink::good, "✓ ") : paint(style, reports::Ink::bad, "✗ "))
            << paint(style, reports::Ink::bold, printable(entry.guest)) << "  "
            << printable(entry.error.empty() ? entry.outcome(detached) : entry.error) << '\n';
  if (const std::string hint = entry.hint(); !hint.empty()) std::cout << "    " << printable(hint) << '\n';
  std::cout << std::flush;
}

// By UUID. The list is cheaper for many guests, but up to a few seconds old.
std::map<std::string, node::ClusterReplication> poll_replications(ApiClient& client, std::size_t count,
                                                                  const std::string& first) {
  if (count == 1) return {{first, client.ask(v1::get_replication(first))}};
  std::map<std::string, node::ClusterReplication> found;
  const auto list = client.ask(v1::list_replications());
  for (const node::ClusterReplication& one : list.items) found[one.uuid] = one;
  return found;
}

v1::RecoveryTarget recovery_target(const RecoveryOptions& options) {
  if (options.vm.empty() == options.site.empty()) throw Error(Errc::bad_value, "name either a guest or --site SITE");
  v1::RecoveryTarget target = selected_point(options.point);
  (options.vm.empty() ? target.site : target.guest) = options.vm + options.site;
  return target;
}

template <class Entry>
ExitCode await_recoveries(ApiClient& client, const RecoveryOptions& options, const auto& started, Duration limit) {
  std::vector<Entry> entries;
  std::vector<Entry*> waiting;
  entries.reserve(started.size());
  waiting.reserve(started.size());
  for (const auto& one : started) waiting.push_back(&entries.emplace_back(Entry{one}));
  WaitProgress progress(client, options.json);
  for (std::map<std::string, node::ClusterReplication> replications;;
       replications = poll_replications(client, waiting.size(), waiting.front()->uuid)) {
    for (Entry* entry : std::exchange(waiting, {})) {
      const bool is_final = options.detach || !entry->has_recovered() || entry->update(replications[entry->uuid]);
      if (!is_final && progress.elapsed() < limit) {
        waiting.push_back(entry);
        continue;
      }
      if (!is_final)
        entry->error = "no result within " + to_string(limit) + ", but it may still complete; 'dwcp replicate " +
                       entry->guest + "' shows its state";
      progress.clear();
      if (!options.json) print_recovery(*entry, options.detach);
    }
    if (waiting.empty()) break;
    progress.pause("waiting for " + printable(waiting.front()->guest) +
                   (waiting.size() > 1 ? " and " + std::to_string(waiting.size() - 1) + " more" : ""));
  }
  const auto recovered = std::ranges::count_if(entries, &Entry::has_recovered);
  if (options.json)
    JsonObject().set("guests", entries).print();
  else if (!options.site.empty())
    std::cout << "\n  " << recovered << " of " << entries.size() << " replicated guests "
              << (options.detach ? "starting\n" : "recovered\n");
  return recovered == std::ssize(entries) ? ExitCode::passed : ExitCode::failed;
}

ExitCode commit_failover(const RecoveryOptions& options) {
  if (options.vm.empty() || !options.site.empty() || options.point || options.confirm_lost || options.accept_damage ||
      options.no_undo || options.power_off)
    throw Error(Errc::bad_value, "--commit takes one guest and starts nothing: dwcp failover VM --commit");
  const auto result = ApiClient(options.socket).ask(v1::commit_failover(options.vm));
  std::cout << (options.json ? result.json
                             : printable(result.guest) + " has no recovery points from before a failover now")
            << '\n';
  return ExitCode::passed;
}

}  // namespace

v1::RecoveryTarget selected_point(const std::optional<std::string>& text) {
  if (!text) return {};
  const std::string_view digits = std::string_view(*text).substr(text->starts_with('#') ? 1 : 0);
  std::uint64_t sequence = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  if (error == std::errc() && end == digits.data() + digits.size()) return {.sequence = sequence};
  return {.point = flag_value("--point", past_time(*text, std::time(nullptr)))};
}

ExitCode run_failover(const RecoveryOptions& options) {
  if (options.commit) return commit_failover(options);
  if (const auto archive = sole_archive(options.socket, options.vm))
    throw Error(Errc::not_found, "guest '" + options.vm + "' has no replica on a host; run 'dwcp restore " +
                                     archive->to + " " + options.vm + " --start --confirm-lost'");
  const Duration limit = flag_value("--timeout", parse_duration(options.timeout));
  const v1::FailoverRequest request{recovery_target(options), options.confirm_lost, options.accept_damage,
                                    options.no_undo, options.power_off};
  ApiClient client(options.socket);
  const v1::Failovers started = request_failover(client, request, options.json, limit);
  return await_recoveries<FailoverEntry>(client, options, started.guests, limit);
}

ExitCode run_drill(const RecoveryOptions& options) {
  constexpr Duration setup_max = std::chrono::minutes(5);  // overlays and boot, before the check
  const Duration timeout = flag_value("--timeout", parse_duration(options.timeout));
  const std::string check = options.check.value_or("");
  std::string bucket = options.from;
  if (bucket.empty() && options.site.empty())
    bucket = sole_archive(options.socket, options.vm).value_or(v1::Archive()).to;
  if (!bucket.empty())
    return run_bucket_recovery(
        options, {.url = bucket, .action = v1::RecoveryAction::drill, .check = check, .timeout = timeout});
  const v1::DrillRequest request{recovery_target(options), check, timeout};
  ApiClient client(options.socket);
  const v1::Drills started = client.ask(v1::create_drill().with(request));
  return await_recoveries<DrillEntry>(client, options, started.guests, timeout + setup_max);
}

}  // namespace dwcp::cli
