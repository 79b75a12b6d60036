#include "cli/agent/staging.hpp"

#include <iostream>

#include "cli/agent/clock.hpp"
#include "cli/agent/foreign_json.hpp"
#include "cli/agent/plan_follow.hpp"
#include "cli/agent/view.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration staging_poll = std::chrono::milliseconds(200), switchover_poll = std::chrono::milliseconds(20);
constexpr unsigned quick_polls = 100;

void print_document(const OrderedJson& document) {
  std::cout << document.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << '\n';
}

const OrderedJson& staging_part(const OrderedJson& migration) {
  return part_of(part_of(migration, "progress"), "staging");
}

bool is_settled_state(const std::string& state) {
  return state == "ready" || state == "not_ready" || state == "deferred";
}

// Until the migration has ended, or `is_enough` says so. Throws Error(cancelled) if the command is interrupted.
OrderedJson watch_migration(ApiClient& client, OrderedJson migration, bool quiet, Duration first_interval,
                            const std::function<bool(const OrderedJson&)>& is_enough) {
  const std::string target = "/v1/migrations/" + segment(exact_text(migration, "id"));
  MigrationProgress progress(quiet);
  std::string warned;
  for (unsigned polls = 0; exact_text(migration, "state") != "ended"; ++polls) {
    if (const std::string warning = text_of(staging_part(migration), "warning");
        !warning.empty() && warning != warned) {
      progress.clear();
      std::cerr << "dwcp: " << (warned = warning) << '\n';
    }
    if (is_enough(migration)) break;
    migration["vm"] = exact_text(migration, "guest");
    progress.show(migration);
    if (!client.sleep(polls < quick_polls ? first_interval : staging_poll)) {
      progress.clear();
      const std::string vm = text_of(migration, "guest");
      throw Error(Errc::cancelled,
                  "the migration continues; dwcp status " + vm + " shows it, dwcp cancel " + vm + " cancels it");
    }
    migration = client.ask("GET", target);
  }
  progress.clear();
  return migration;
}

std::string next_step(const OrderedJson& staging, const std::string& vm) {
  const auto time = [&](const char* key) {
    return to_string(std::chrono::round<std::chrono::seconds>(from_seconds(number_of(staging, key))));
  };
  if (staging.value("switchover_in_s", OrderedJson()).is_number())
    return "it switches over in " + time("switchover_in_s") + "; dwcp cancel " + vm + " drops it";
  return "dwcp switchover " + vm + " completes it; dwcp cancel " + vm + " drops it, as does the time limit in " +
         time("expires_in_s");
}

ExitCode switch_plan_over(ApiClient& client, const SwitchoverCommand& o, const OrderedJson& request) {
  const OrderedJson plan = client.ask("POST", "/v1/plans/" + segment(o.plan) + "/switchover", request);
  if (!o.detach && o.at.empty()) return follow_plan(client, plan, o.json, false);
  if (o.json)
    print_document(plan);
  else
    std::cout << "the plan switches over at " << local_time_text(exact_text(plan, "switchover_at")) << '\n';
  return ExitCode::passed;
}

}  // namespace

OrderedJson local_migration(const std::string& socket, const OrderedJson& job) {
  const std::string suffix = "." + std::to_string(whole_of(job, "id"));
  const OrderedJson known = ApiClient(socket).ask("GET", "/v1/migrations?here");
  for (const OrderedJson& migration : part_of(known, "migrations"))
    if (exact_text(migration, "id").ends_with(suffix)) return migration;
  throw Error(Errc::not_found, "the agent has restarted; dwcp status shows the migration");
}

ExitCode follow_staging(const std::string& socket, OrderedJson migration, const FollowOptions& options) {
  ApiClient client(socket);
  migration =
      watch_migration(client, std::move(migration), options.quiet || options.json, staging_poll,
                      [](const OrderedJson& now) { return is_settled_state(exact_text(staging_part(now), "state")); });
  if (exact_text(migration, "state") == "ended") return tell_end(part_of(migration, "report"), options);
  const OrderedJson& progress = part_of(migration, "progress");
  const bool is_ready = exact_text(staging_part(migration), "state") == "ready";
  const std::string vm = text_of(migration, "guest");
  migration.erase("vm");
  if (options.json) {
    print_document(migration);
  } else {
    if (is_ready)
      std::cout << vm << " is staged on " << text_of(migration, "to") << ": "
                << to_string(Bytes(whole_of(progress, "bytes_remaining"))) << " remain, and the expected downtime is "
                << to_string(from_seconds(number_of(progress, "downtime_predicted_s"))) << '\n';
    else
      std::cout << vm << " is not ready for a quick switchover: " << text_of(progress, "note") << '\n';
    std::cout << next_step(staging_part(migration), vm) << '\n';
  }
  return is_ready ? ExitCode::passed : ExitCode::failed;
}

bool is_fully_staged(const OrderedJson& plan) {
  bool any = false;
  const OrderedJson& moves = part_of(plan, "moves");
  for (const OrderedJson& move : moves) {
    const std::string state = exact_text(move, "state");
    if (whole_of(move, "wave") > 1 || (state != "planned" && state != "running")) continue;
    if (!is_settled_state(exact_text(move, "staging"))) return false;
    any = true;
  }
  return any;
}

ExitCode tell_staged(const OrderedJson& plan, bool json) {
  const OrderedJson& moves = part_of(plan, "moves");
  const auto ready = static_cast<std::size_t>(std::count_if(
      moves.begin(), moves.end(), [](const OrderedJson& move) { return exact_text(move, "staging") == "ready"; }));
  const std::string id = text_of(plan, "id"), at = exact_text(plan, "switchover_at");
  if (json) {
    print_document(plan);
  } else {
    std::cout << ready << " of " << moves.size() << " guests are ready; "
              << (at.empty() ? "dwcp switchover --plan " + id + " moves them"
                             : "they switch over at " + local_time_text(at))
              << ", dwcp cancel --plan " << id << " drops them\n"
              << "replication of staged guests pauses, and libvirt refuses their backups and snapshots" << '\n';
  }
  return ready == moves.size() && part_of(plan, "stay").empty() ? ExitCode::passed : ExitCode::failed;
}

ExitCode switch_over(const SwitchoverCommand& o) {
  if (o.vm.empty() == o.plan.empty()) throw Error(Errc::bad_value, "expected either VM or --plan ID");
  const Duration delay = o.at.empty() ? Duration(0) : delay_until(o.at, std::time(nullptr)).value();
  const OrderedJson request{{"in_s", to_seconds(delay)}};
  ApiClient client(o.socket);
  if (!o.plan.empty()) return switch_plan_over(client, o, request);
  const std::string id = exact_text(client.ask("GET", "/v1/guests/" + segment(o.vm)), "migration");
  if (id.empty())
    throw Error(Errc::not_found, "VM '" + o.vm + "' is not staged; stage it with dwcp migrate " + o.vm + " --stage");
  OrderedJson migration = client.ask("POST", "/v1/migrations/" + segment(id) + "/switchover", request);
  if (o.detach || !o.at.empty()) {
    if (o.json)
      print_document(migration);
    else
      std::cout << printable(o.vm) << " switches over to " << text_of(migration, "to")
                << (o.at.empty() ? " now" : " in " + to_string(delay)) << '\n';
    return ExitCode::passed;
  }
  migration["progress"] = nullptr;  // it describes the staging
  migration =
      watch_migration(client, std::move(migration), o.json, switchover_poll, [](const OrderedJson&) { return false; });
  return tell_end(part_of(migration, "report"), {.json = o.json});
}

ExitCode cancel_plan(const std::string& socket, const std::string& id, bool json) {
  ApiClient client(socket);
  const std::string target = "/v1/plans/" + segment(id);
  OrderedJson plan = client.ask("DELETE", target);
  while (!plan.value("took_s", OrderedJson()).is_number() && !exact_text(plan, "began_at").empty()) {
    if (!client.sleep(staging_poll)) return ExitCode::aborted;
    plan = client.ask("GET", target);
  }
  if (json) {
    print_document(plan);
    return ExitCode::passed;
  }
  std::cout << "the plan is cancelled" << '\n';
  for (const OrderedJson& host : part_of(plan, "emptied"))
    if (host.is_string() && !exact_text(plan, "began_at").empty())
      std::cout << "dwcp release " << printable(host.get<std::string>()) << " lets that host accept guests again"
                << '\n';
  return ExitCode::passed;
}

}  // namespace dwcp::cli
