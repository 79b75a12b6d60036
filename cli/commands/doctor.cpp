// dwcp doctor: checks the hosts and the cluster, and names a remedy for each finding.
#include <unistd.h>
#include <iostream>

#include "cli/cluster/health_view.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {
namespace {

struct DoctorCommand {
  std::string socket = default_control_socket;
  bool json = false, here = false, strict = false;
};

OrderedJson examine(const DoctorCommand& options) {
  try {
    return ApiClient(options.socket).ask("GET", options.here ? "/v1/health?here" : "/v1/health");
  } catch (const Error& error) {
    const OrderedJson finding{
        {"check", "hosts"},
        {"severity", "error"},
        {"host", "this host"},
        {"message", error.detail()},
        {"remedy", "run 'dwcp agent --config /etc/dwcp/agent.yaml --check', then 'systemctl restart dwcp-agent'"}};
    return {{"healthy", false}, {"ca_hosts", OrderedJson::array()}, {"findings", OrderedJson::array({finding})}};
  }
}

ExitCode doctor(const DoctorCommand& options) {
  const OrderedJson health = examine(options);
  const OrderedJson& findings = health.at("findings");
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  if (options.json)
    std::cout << health.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << '\n';
  else if (findings.empty())
    std::cout << paint(style, reports::Ink::good, "✓ no problems found")
              << (options.here ? "\n" : "; the cluster can absorb the loss of any one host\n");
  else
    std::cout << render_findings(findings, style) << '\n';
  return (options.strict ? findings.empty() : health.value("healthy", false)) ? ExitCode::passed : ExitCode::failed;
}

}  // namespace

Run setup_doctor(CLI::App& app) {
  auto options = std::make_shared<DoctorCommand>();
  app.add_flag("--here", options->here, "check only this host");
  app.add_flag("--strict", options->strict, "exit with 1 for warnings as well as errors");
  app.add_flag("--json", options->json, "print the findings as JSON");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return doctor(*options); };
}

}  // namespace dwcp::cli
