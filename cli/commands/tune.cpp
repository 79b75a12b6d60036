#include <iostream>

#include "cli/agent/follow.hpp"
#include "cli/commands/migration_options.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

struct TuneCommand {
  std::string vm, bandwidth, max_downtime, socket = default_control_socket;
  bool post_copy = false, json = false;
};

ExitCode tune(const TuneCommand& o) {
  v1::Tuning changes;
  if (!o.bandwidth.empty()) changes.bandwidth_max = bandwidth_limit(o.bandwidth);
  changes.downtime_max = optional_duration(o.max_downtime);
  changes.post_copy = o.post_copy;
  if (!changes.bandwidth_max && !changes.downtime_max && !changes.post_copy)
    throw Error(Errc::bad_value, "nothing to change; expected --bandwidth, --max-downtime or --post-copy");
  ApiClient client(o.socket);
  const std::string id = migration_of(client, o.vm);
  if (id.empty()) throw Error(Errc::not_found, "VM '" + o.vm + "' has no migration in progress");
  const auto migration = client.ask(v1::tune_migration(id).with(changes));
  if (o.json)
    std::cout << migration.json << '\n';
  else
    std::cout << printable(o.vm) << ": migration updated; dwcp status " << printable(o.vm) << " --watch follows it\n";
  return ExitCode::passed;
}

}  // namespace

Run setup_tune(CLI::App& app) {
  auto options = std::make_shared<TuneCommand>();
  app.add_option("VM", options->vm, "a migrating guest on any host, by name or UUID")->required();
  app.add_option("--bandwidth", options->bandwidth, "bandwidth limit, such as 500Mbit/s; 0 removes it");
  app.add_option("--max-downtime", options->max_downtime, "downtime limit, such as 2s");
  app.add_flag("--post-copy", options->post_copy, "switch to post-copy now; needs dwcp migrate --allow-post-copy");
  app.add_flag("--json", options->json, "print the migration as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return tune(*options); };
}

}  // namespace dwcp::cli
