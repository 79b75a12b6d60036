#include "cli/agent/follow.hpp"

#include <unistd.h>

#include <iostream>

#include "cli/agent/view.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"
#include "engine/fields/json.hpp"
#include "engine/node/messages/report.hpp"
#include "reports/terminal.hpp"

namespace dwcp::cli {
namespace {

constexpr unsigned result_schema = 1;  // of the object that --json prints

void print_result(const std::string& report) { JsonObject().set("schema", result_schema).merge(report).print(); }

// The last state of a host that is gone stays for ever.
void require_answer(ApiClient& client, const std::string& host) {
  const v1::Host known = client.ask(v1::get_host(host));
  // Unless gossip has lost it too, it may only be slow to list its guests.
  const Duration silence_max = std::chrono::seconds(known.state == node::Presence::dead ? 10 : 60);
  if (known.state == node::Presence::alive || !known.known_ago || *known.known_ago < silence_max) return;
  throw Error(Errc::unreachable, "the agent of " + printable(host) +
                                     ", which migrates the guest, does not answer. The guest keeps running; the "
                                     "migration is resolved when the agent is back");
}

Migration poll_migration(ApiClient& client, const Migration& migration, Duration delay) {
  try {
    if (client.sleep(delay)) return client.ask(v1::get_migration(migration.id));
  } catch (const Error& error) {
    if (error.code() != Errc::cancelled) throw;
  }
  const std::string vm = printable(migration.guest);
  throw Error(Errc::cancelled, "the migration of " + vm + " continues; dwcp status " + vm +
                                   " --watch follows it, dwcp cancel " + vm + " cancels it");
}

ExitCode exit_code_for(const std::string& outcome) {
  if (outcome == "completed") return ExitCode::passed;
  return outcome == "cancelled" ? ExitCode::aborted : ExitCode::failed;
}

}  // namespace

ExitCode tell_end(const std::string& report, const FollowOptions& options) {
  const reports::MigrationResult result = migration_result(report);
  if (options.json)
    print_result(report.empty() ? "{}" : report);
  else
    std::cout << reports::render_migration(result, reports::style_of(STDOUT_FILENO)) << std::flush;
  if (result.outcome != "completed" && !options.json && !result.reason.empty())
    std::cerr << "dwcp: " << result.reason << std::endl;
  if (const auto whole = fields::try_decode<node::messages::Report>(report); whole && !options.json) {
    if (!whole->downtime_note.empty() && result.outcome == "completed")
      std::cerr << "dwcp: " << printable(whole->downtime_note) << '\n';
    for (const std::string& warning : whole->warnings) std::cerr << "dwcp: warning: " << printable(warning) << '\n';
  }
  return exit_code_for(result.outcome);
}

Migration watch_migration(ApiClient& client, Migration migration, const Watch& watch) {
  constexpr unsigned quick_polls = 100, polls_without_news = 10;
  MigrationProgress progress(watch.quiet);
  std::string warned;
  for (unsigned polls = 0, unchanged = 0; migration.state != node::JobState::ended; ++polls) {
    const ControlJob job = job_of(migration);
    const bool is_staged = job.progress && job.progress->staging;
    if (const std::string warning = is_staged ? job.progress->staging->warning : "";
        !warning.empty() && warning != std::exchange(warned, warning)) {
      progress.clear();
      std::cerr << "dwcp: " << printable(warning) << '\n';
    }
    if (watch.is_enough && watch.is_enough(job)) break;
    if (job.progress) progress.show(job);
    Migration now =
        poll_migration(client, migration, polls < quick_polls ? watch.first_interval : Watch().first_interval);
    unchanged = now.json == migration.json ? unchanged + 1 : 0;
    if (unchanged > 0 && unchanged % polls_without_news == 0) require_answer(client, migration.from);
    migration = std::move(now);
  }
  return migration;
}

ExitCode follow_remote(const std::string& socket, const Migration& migration, const FollowOptions& options) {
  const bool quiet = options.quiet || options.json;
  if (!quiet)
    std::cerr << printable(migration.guest) << " runs on " << printable(migration.from) << ", which migrates it\n";
  ApiClient client(socket);
  return tell_end(report_of(watch_migration(client, migration, {.quiet = quiet})), options);
}

std::string report_of(const node::ClusterMigration& migration) {
  if (!migration.report.empty()) return migration.report;
  JsonObject report;
  report.set("vm", migration.guest).set("from", migration.from).set("to", migration.to);
  return report.set("outcome", migration.outcome).set("reason", migration.reason).text();
}

void require_answering(ApiClient& client, const std::string& host, const std::string& vm) {
  if (client.ask(v1::get_host(host)).state != node::Presence::alive)
    throw Error(Errc::unreachable, "host '" + host + "' does not answer, so it is unknown whether VM '" + vm +
                                       "' has a migration; run the command on that host");
}

std::string migration_of(ApiClient& client, const std::string& vm) {
  const auto guest = client.ask(v1::get_guest(vm));
  if (guest.migration.empty()) require_answering(client, guest.host, vm);
  return guest.migration;
}

std::optional<std::string> other_host_of(ControlClient& agent, const std::string& socket, const std::string& vm,
                                         const Error& refusal) {
  try {
    const Answer<ControlStatus> status(agent.ask("status", "").status);
    // An incoming copy is listed among the guests, and is its source's.
    if (std::ranges::count(status.guests, vm, &ControlStatus::Guest::vm) > 0 &&
        std::ranges::count(status.incoming, vm, &ControlStatus::Incoming::vm) == 0)
      return std::nullopt;
    std::string host = ApiClient(socket).ask(v1::get_guest(vm)).host;
    if (!host.empty() && host != status.node) return host;
  } catch (const Error& error) {
    const bool is_unknown = error.code() == Errc::not_found && refusal.code() == Errc::not_found;
    if (is_unknown || error.code() == Errc::ownership_conflict) throw;
  }
  return std::nullopt;
}

ExitCode follow_to_the_end(ControlClient& client, const ControlJob& job, const FollowOptions& options) {
  MigrationProgress progress(options.quiet || options.json);
  const std::string& vm = job.vm;
  try {
    progress.show(job);
    for (;;) {
      const ControlReply event = client.next_event();
      const auto told = fields::try_decode<ControlJob>(event.job);
      if (!told || told->id != job.id) continue;
      if (event.event == "ended") {
        progress.clear();
        return tell_end(told->report, options);
      }
      progress.show(*told);
    }
  } catch (const Error& error) {
    progress.clear();
    if (error.code() == make_error_code(Errc::cancelled)) {
      std::cerr << "dwcp: the migration of " << vm << " continues; dwcp status " << vm
                << " --watch follows it, dwcp cancel " << vm << " cancels it" << std::endl;
      return ExitCode::aborted;
    }
    if (error.code() == make_error_code(Errc::session_closed))
      throw Error(
          Errc::session_closed,
          "the agent disconnected; it completes or rolls back the migration when it restarts; check with dwcp status " +
              vm);
    throw;
  }
}

void print_refusal(const std::string& vm, const std::string& to, const Failure& failure) {
  JsonObject report;
  report.set("vm", vm).set("to", to).set("outcome", std::string("failed")).set("reason", failure.message());
  print_result(report.text());
}

}  // namespace dwcp::cli
