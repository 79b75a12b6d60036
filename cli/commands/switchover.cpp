// dwcp switchover: completes a staged migration, or those of a staged plan.
#include "cli/agent/staging.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {

Run setup_switchover(CLI::App& app) {
  auto options = std::make_shared<SwitchoverCommand>();
  app.add_option("VM", options->vm, "a guest that dwcp migrate --stage has staged, by name or UUID");
  app.add_option("--plan", options->plan, "instead of a VM: the ID that dwcp evacuate --stage has printed");
  app.add_option("--at", options->at, "schedule it for a time of day, such as 22:30, or after a delay, such as 10min");
  app.add_flag("--detach", options->detach, "return once the switchover is requested");
  app.add_flag("--json", options->json, "print the result as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return switch_over(*options); };
}

}  // namespace dwcp::cli
