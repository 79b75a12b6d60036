// dwcp release: a host that was emptied takes guests again.
#include <algorithm>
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
  std::string plan, socket = default_control_socket;
  bool json = false;
};

bool has_plan_hold(const std::vector<node::Hold>& holds) {
  return std::ranges::any_of(holds,
                             [](const node::Hold& hold) { return hold.owner.starts_with(node::Hold::plan_prefix); });
}

ExitCode release(const ReleaseCommand& o) {
  ExitCode code = ExitCode::passed;
  for (const std::string& name : o.hosts) {
    if (!o.plan.empty())
      ApiClient(o.socket).ask(v1::release_host(name).where({std::string(node::Hold::plan_prefix) + o.plan}));
    const auto host = ApiClient(o.socket).ask(v1::release_host(name));
    const bool is_held = !host.figures.holds.empty();
    if (is_held) code = ExitCode::failed;
    if (o.json)
      print_json(host.json);
    else if (is_held)
      std::cout << name << " stays in " << maintenance_text(host.figures) << "; wait for that to end, or cancel it"
                << (has_plan_hold(host.figures.holds) ? "; if the plan's host is permanently lost, add --plan ID\n"
                                                      : "\n");
    else
      std::cout << name << " accepts guests again" << std::endl;
  }
  return code;
}

}  // namespace

Run setup_release(CLI::App& app) {
  auto options = std::make_shared<ReleaseCommand>();
  app.add_option("HOST", options->hosts, "one or more hosts drained by dwcp evacuate")->required();
  app.add_option("--plan", options->plan, "also end the hold of this plan, even if it may still be running");
  app.add_flag("--json", options->json, "print one line of JSON per host");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return release(*options); };
}

}  // namespace dwcp::cli
