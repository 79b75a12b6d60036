// dwcp agent: serves this host.
#include <iostream>
#include <memory>

#include "cli/agent/fence_check.hpp"
#include "cli/agent/process.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {
namespace {

struct AgentCommand {
  std::string config;
  bool check = false, log_json = false, witness = false;
};

}  // namespace

Run setup_agent(CLI::App& app) {
  auto options = std::make_shared<AgentCommand>();
  app.add_option("--config", options->config, "configuration file (docs/reference/agent.md)")->required();
  app.add_flag("--check", options->check, "validate and summarise the configuration, test the fence devices, and exit");
  app.add_flag("--log-json", options->log_json, "log one JSON object per line (log.format: json)");
  app.add_flag("--witness", options->witness,
               "vote in the registry but run no guests (registry.witness); needs no hypervisor");
  return [options]() -> ExitCode {
    Settings settings = load_settings(options->config, process_environment()).value();
    if (options->log_json) settings.log.format = LogFormat::json;
    if (options->witness) {
      if (settings.node.registry && settings.node.registry->etcd)
        throw Error(Errc::bad_configuration, "--witness: this cluster uses etcd (registry.kind), so it has no voters");
      if (!settings.edge.site.empty()) throw Error(Errc::bad_configuration, "--witness: an edge host cannot vote");
      if (!settings.node.registry) settings.node.registry.emplace();
      settings.node.registry->witness = true;
    }
    if (!options->check) run_agent(settings, options->config);
    if (settings.node.registry && settings.node.registry->fence) reenter_in_sandbox(options->config);
    for (const std::string& warning : settings.warnings) std::cerr << "dwcp: " << warning << std::endl;
    std::cout << describe(settings);
    return check_fence(settings);
  };
}

}  // namespace dwcp::cli
