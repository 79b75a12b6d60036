// dwcp release: a host that was emptied takes guests again.
#include <iostream>
#include <memory>

#include "cli/agent/api_client.hpp"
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
  for (const std::string& name : o.hosts) {
    const auto host = ApiClient(o.socket).ask(v1::release_host(name));
    if (o.json)
      std::cout << host.json << std::endl;
    else
      std::cout << name << " accepts guests again" << std::endl;
  }
  return ExitCode::passed;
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
