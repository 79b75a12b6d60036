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

Answer<v1::Health> examine(const DoctorCommand& options) {
  try {
    return ApiClient(options.socket).ask(v1::get_health().here(options.here));
  } catch (const Error& error) {
    const v1::Finding finding{
        "hosts", v1::Severity::error, "this host", error.detail(),
        "run 'dwcp agent --config /etc/dwcp/agent.yaml --check', then 'systemctl restart dwcp-agent'"};
    return Answer<v1::Health>(fields::encode(v1::Health{.findings = {finding}}));
  }
}

ExitCode doctor(const DoctorCommand& options) {
  const auto health = examine(options);
  const std::vector<v1::Finding>& findings = health.findings;
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  if (options.json)
    std::cout << health.json << '\n';
  else if (findings.empty())
    std::cout << paint(style, reports::Ink::good, "✓ no problems found")
              << (options.here ? "\n" : "; the cluster can absorb the loss of any one host\n");
  else
    std::cout << render_findings(findings, style) << '\n';
  return (options.strict ? findings.empty() : health.healthy) ? ExitCode::passed : ExitCode::failed;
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
