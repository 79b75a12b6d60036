// The options that `dwcp failover` and `dwcp drill` share.
#pragma once

#include "cli/command.hpp"
#include "cli/replication/requests.hpp"

namespace dwcp::cli {

inline std::shared_ptr<RecoveryOptions> add_recovery_options(CLI::App& app) {
  auto options = std::make_shared<RecoveryOptions>();
  app.add_option("VM", options->vm, "name or UUID of a replicated guest");
  app.add_option("--site", options->site, "all guests that are replicated from this site, in start order");
  app.add_option_function<std::string>(
      "--point", [options](const std::string& time) { options->point = time; },
      "a recovery point's number, or the newest point at or before 22:30, '2026-12-21 22:30:15' or '10min ago'");
  app.add_flag("--detach", options->detach, "do not wait for the result");
  app.add_flag("--json", options->json, "print the result as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return options;
}

}  // namespace dwcp::cli
