// dwcp cluster cpu-baseline
#pragma once

#include <iostream>
#include <sstream>
#include "cli/agent/api_client.hpp"
#include "cli/command.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {

// Fails if a host did not answer, because the model may then not run there.
inline ExitCode show_cpu_baseline(const std::string& socket, bool as_json) {
  const auto baseline = ApiClient(socket).ask(v1::get_cpu_baseline());
  if (baseline.hosts.empty())
    throw Error(ErrorKind::not_supported, "no host reports a CPU model; this command needs libvirt hosts");
  if (as_json) {
    std::cout << baseline.json << '\n';
  } else {
    for (const v1::HostCpu& host : baseline.hosts)
      std::cout << "  " << printable(host.host) << ": " << printable(host.model) << '\n';
    for (const std::string& host : baseline.missing) std::cout << "  not included: " << printable(host) << '\n';
    std::cout << "\nCommon CPU model: " << printable(baseline.model)
              << ". Put this into each guest (virsh edit), and restart it:\n\n";
    std::istringstream lines(baseline.definition);
    for (std::string line; std::getline(lines, line);) std::cout << printable(line) << '\n';
  }
  return baseline.missing.empty() ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
