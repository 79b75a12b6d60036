// dwcp cancel: calls a migration off, and waits until the VM runs on where it was.
#include <iostream>
#include <memory>

#include "cli/agent/staging.hpp"
#include "cli/agent/view.hpp"
#include "cli/command.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

struct CancelCommand {
  std::string vm, plan, socket = default_control_socket;
  bool json = false;
};

struct Ended {
  std::string report;
  std::string stays;  // in words: where the guest is, if it was called off
};

Ended cancel_here(ControlClient& client, const CancelCommand& o) {
  client.ask("cancel", o.vm);
  client.ask("follow", o.vm);
  ControlReply event;
  do event = client.next_event();
  while (event.event != "ended");
  return {Answer<ControlJob>(event.job).report, " keeps running here"};
}

Ended cancel_on(const std::string& host, const CancelCommand& o) {
  ApiClient client(o.socket);
  const auto known = client.ask(v1::list_migrations());
  for (const node::ClusterMigration& migration : known.items)
    if (migration.state != node::JobState::ended && (migration.guest == o.vm || migration.uuid == o.vm))
      return {report_of(watch_migration(client, client.ask(v1::cancel_migration(migration.id)), {.quiet = true})),
              " stays on " + printable(host)};
  require_answering(client, host, o.vm);
  throw Error(Errc::not_found, "VM '" + o.vm + "' runs on node '" + host + "', and has no migration");
}

Ended cancel_wherever(const CancelCommand& o) {
  ControlClient client(o.socket);
  try {
    return cancel_here(client, o);
  } catch (const Error& error) {
    if (error.code() != make_error_code(Errc::not_found)) throw;
    const std::optional<std::string> host = other_host_of(client, o.socket, o.vm, error);
    if (!host) throw;
    return cancel_on(*host, o);
  }
}

ExitCode cancel(const CancelCommand& o) {
  if (o.vm.empty() == o.plan.empty()) throw Error(Errc::bad_value, "expected either VM or --plan ID");
  if (!o.plan.empty()) return cancel_plan(o.socket, o.plan, o.json);
  const auto [report, stays] = cancel_wherever(o);
  const reports::MigrationResult result = migration_result(report);
  if (o.json) print_json(report);
  // It may have been decided, or have failed by itself, before it was looked at again.
  const bool runs_here = result.outcome == "cancelled" || result.outcome == "rolled_back";
  if (!o.json && runs_here) std::cout << o.vm << stays << std::endl;
  if (!o.json && !runs_here) std::cout << o.vm << ": too late, the migration ended as " << result.outcome << std::endl;
  return runs_here ? ExitCode::passed : ExitCode::failed;
}

}  // namespace

Run setup_cancel(CLI::App& app) {
  auto options = std::make_shared<CancelCommand>();
  app.add_option("VM", options->vm, "the guest whose migration to cancel");
  app.add_option("--plan", options->plan, "instead of a VM: the ID of a plan, such as a staged evacuation");
  app.add_flag("--json", options->json, "print the migration's result as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return cancel(*options); };
}

}  // namespace dwcp::cli
