// dwcp release: a host that was emptied takes guests again.
#include <iostream>
#include <memory>

#include "cli/agent/api_client.hpp"
#include "cli/agent/view.hpp"
#include "cli/command.hpp"
#include "engine/api/messages/hosts.hpp"

namespace dwcp::cli {
namespace {

struct ReleaseCommand {
  std::vector<std::string> hosts;
  std::string socket = default_control_socket;
  bool json = false;
};

ExitCode release(const ReleaseCommand& o) {
  ExitCode code = ExitCode::passed;
  for (const std::string& name : o.hosts) {
    const auto host = ApiClient(o.socket).ask(v1::release_host(name));
    const bool is_held = !host.figures.holds.empty();
    if (is_held) code = ExitCode::failed;
    if (o.json)
      print_json(host.json);
    else if (is_held)
      std::cout << name << " stays in " << maintenance_text(host.figures) << "; wait for that to end, or cancel it\n";
    else
      std::cout << name << " accepts guests again" << std::endl;
  }
  return code;
}

}  // namespace

Run setup_release(CLI::App& app) {
  auto options = std::make_shared<ReleaseCommand>();
  app.add_option("HOST", options->hosts, "one or more hosts drained by dwcp evacuate")->required();
  app.add_flag("--json", options->json, "print one line of JSON per host");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return release(*options); };
}

}  // namespace dwcp::cli
