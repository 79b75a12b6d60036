#include "cli/agent/staging.hpp"

#include <algorithm>
#include <iostream>
#include <map>

#include "cli/agent/clock.hpp"
#include "cli/agent/plan_follow.hpp"
#include "cli/agent/view.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration cancel_poll = std::chrono::milliseconds(200), switchover_poll = std::chrono::milliseconds(20);

constexpr std::string_view staging_cost =
    "under KVM, staging slows a guest: it loses its huge-page mappings, and its writes are tracked\n";

bool is_settled_state(const std::string& state) {
  return state == "ready" || state == "not_ready" || state == "deferred";
}

bool has_settled(const ControlJob& job) {
  return job.progress && job.progress->staging && is_settled_state(fields::word(job.progress->staging->state));
}

std::string next_step(const node::messages::StagingStatus& staging, const std::string& vm) {
  const auto text = [](Duration time) { return to_string(std::chrono::round<std::chrono::seconds>(time)); };
  if (staging.switchover_in)
    return "it switches over in " + text(*staging.switchover_in) + "; dwcp cancel " + vm + " drops it";
  return "dwcp switchover " + vm + " completes it; dwcp cancel " + vm + " drops it, as does the time limit in " +
         text(staging.expires_in.value_or(Duration(0)));
}

ExitCode switch_plan_over(ApiClient& client, const SwitchoverCommand& o, const v1::SwitchoverRequest& request) {
  const auto plan = client.ask(v1::switch_over_plan(o.plan).with(request));
  if (!o.detach && o.at.empty()) return follow_plan(client, plan, o.json, false);
  if (o.json)
    print_json(plan.json);
  else
    std::cout << "the plan switches over at " << local_time_text(plan.switchover_at) << '\n';
  return ExitCode::passed;
}

}  // namespace

Migration local_migration(const std::string& socket, const ControlJob& job) {
  const std::string suffix = "." + std::to_string(job.id);
  const auto known = ApiClient(socket).ask(v1::list_migrations().here());
  for (const node::ClusterMigration& migration : known.items)
    if (migration.id.ends_with(suffix)) return Migration(fields::encode(migration));
  throw Error(Errc::not_found, "the agent has restarted; dwcp status shows the migration");
}

ExitCode follow_staging(const std::string& socket, Migration migration, const FollowOptions& options) {
  ApiClient client(socket);
  migration =
      watch_migration(client, std::move(migration), {.quiet = options.quiet || options.json, .is_enough = has_settled});
  if (migration.state == node::JobState::ended) return tell_end(report_of(migration), options);
  const v1::Progress progress = job_of(migration).progress.value();
  const bool is_ready = progress.staging.value().state == migration::StagingState::ready;
  const std::string vm = printable(migration.guest);
  if (options.json) {
    print_json(migration.json);
  } else {
    if (is_ready)
      std::cout << vm << " is staged on " << printable(migration.to) << ": " << to_string(progress.bytes_remaining)
                << " remain, and the expected downtime is " << to_string(progress.downtime_predicted) << '\n'
                << staging_cost;
    else
      std::cout << vm << " is not ready for a quick switchover: " << printable(progress.note) << '\n';
    std::cout << next_step(progress.staging.value(), vm) << '\n';
  }
  return is_ready ? ExitCode::passed : ExitCode::failed;
}

bool StagingWait::is_over(const node::Plan& plan, Duration elapsed) {
  bool any = false, any_relapsed = false, any_pending = false;
  for (const node::PlannedMove& move : plan.moves) {
    if (move.wave > 1 || (move.state != node::MoveState::planned && move.state != node::MoveState::running)) continue;
    any = true;
    if (is_settled_state(move.staging)) {
      settled_once_.insert(move.uuid);
    } else if (move.staging == "catching_up" && settled_once_.contains(move.uuid)) {
      any_relapsed = true;
    } else {
      settled_once_.erase(move.uuid);
      any_pending = true;
    }
  }
  if (!any || any_pending) {
    deadline_.reset();
    return false;
  }
  if (!deadline_) deadline_ = elapsed + grace;
  return !any_relapsed || elapsed >= *deadline_;
}

ExitCode tell_staged(const Answer<node::Plan>& plan, bool json) {
  const auto ready = std::ranges::count(plan.moves, "ready", &node::PlannedMove::staging);
  const std::string id = printable(plan.id);
  if (json) {
    print_json(plan.json);
  } else {
    std::cout << ready << " of " << plan.moves.size() << " guests are ready; "
              << (plan.switchover_at.empty() ? "dwcp switchover --plan " + id + " moves them"
                                             : "they switch over at " + local_time_text(plan.switchover_at))
              << ", dwcp cancel --plan " << id << " drops them\n"
              << "replication of staged guests pauses, and libvirt refuses their backups and snapshots" << '\n'
              << staging_cost;
    std::map<std::string, unsigned> deferred;  // by reason
    for (const node::PlannedMove& move : plan.moves)
      if (move.staging == "deferred" && !move.reason.empty()) ++deferred[move.reason];
    for (const auto& [reason, count] : deferred) std::cout << count << " deferred: " << printable(reason) << '\n';
  }
  return ready == std::ssize(plan.moves) && plan.stay.empty() ? ExitCode::passed : ExitCode::failed;
}

bool fall_back_to_delay(const Error& refusal, std::string& at) {
  const auto names = [&](const std::string& field) {
    return refusal.detail().contains("unknown field \"" + field + "\"");
  };
  if (!at.contains(':') || !(names("switchover_at") || names("at"))) return false;
  const auto delay = std::chrono::ceil<std::chrono::seconds>(time_until(at, std::time(nullptr)).value());
  at = std::to_string(delay.count()) + "s";
  std::cerr << "dwcp: warning: the agent is older, so the schedule will not follow corrections of its clock\n";
  return true;
}

namespace {

ExitCode request_switchover(const SwitchoverCommand& o) {
  const std::time_t now = std::time(nullptr);
  const Duration delay = o.at.empty() ? Duration(0) : delay_until(o.at, now).value();
  const std::string at = future_timestamp(o.at, now);
  const v1::SwitchoverRequest request{at.empty() ? delay : Duration(0), at};
  ApiClient client(o.socket);
  if (!o.plan.empty()) return switch_plan_over(client, o, request);
  const std::string id = migration_of(client, o.vm);
  if (id.empty())
    throw Error(Errc::not_found, "VM '" + o.vm + "' is not staged; stage it with dwcp migrate " + o.vm + " --stage");
  Migration migration = client.ask(v1::switch_over_migration(id).with(request));
  if (o.detach || !o.at.empty()) {
    if (o.json)
      print_json(migration.json);
    else
      std::cout << printable(o.vm) << " switches over to " << printable(migration.to)
                << (o.at.empty() ? " now" : " in " + to_string(delay)) << '\n';
    return ExitCode::passed;
  }
  migration.progress.clear();  // it describes the staging
  return tell_end(report_of(watch_migration(client, std::move(migration), {o.json, switchover_poll})),
                  {.json = o.json});
}

}  // namespace

ExitCode switch_over(const SwitchoverCommand& command) {
  if (command.vm.empty() == command.plan.empty()) throw Error(Errc::bad_value, "expected either VM or --plan ID");
  SwitchoverCommand o = command;
  try {
    return request_switchover(o);
  } catch (const Error& error) {
    if (!fall_back_to_delay(error, o.at)) throw;
  }
  return request_switchover(o);
}

ExitCode cancel_plan(const std::string& socket, const std::string& id, bool json) {
  ApiClient client(socket);
  auto plan = client.ask(v1::cancel_plan(id));
  while (!plan.took && !plan.began_at.empty()) {
    if (!client.sleep(cancel_poll)) return ExitCode::aborted;
    plan = client.ask(v1::get_plan(id));
  }
  if (json) {
    print_json(plan.json);
    return ExitCode::passed;
  }
  std::cout << "the plan is cancelled" << '\n';
  if (plan.began_at.empty()) return ExitCode::passed;
  for (const std::string& host : plan.emptied)
    std::cout << "dwcp release " << printable(host) << " lets that host accept guests again" << '\n';
  return ExitCode::passed;
}

}  // namespace dwcp::cli
