// dwcp cluster cpu-baseline
#pragma once

#include <iostream>
#include <sstream>
#include "cli/agent/api_client.hpp"
#include "cli/command.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {

// Fails if a host did not answer, because the model may then not run there.
inline ExitCode show_cpu_baseline(const std::string& socket, bool as_json) {
  const OrderedJson baseline = ApiClient(socket).ask("GET", "/v1/cpu-baseline");
  const auto text = [](const OrderedJson& value) { return printable(value.get<std::string>()); };
  if (baseline.at("hosts").empty())
    throw Error(Errc::refused, "no host reports a CPU model; this command needs libvirt hosts");
  if (as_json) {
    std::cout << baseline.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << '\n';
  } else {
    for (const OrderedJson& host : baseline["hosts"])
      std::cout << "  " << text(host.at("host")) << ": " << text(host.at("model")) << '\n';
    for (const OrderedJson& host : baseline.at("missing")) std::cout << "  not included: " << text(host) << '\n';
    std::cout << "\nCommon CPU model: " << text(baseline.at("model"))
              << ". Put this into each guest (virsh edit), and restart it:\n\n";
    std::istringstream lines(baseline.at("definition").get<std::string>());
    for (std::string line; std::getline(lines, line);) std::cout << printable(line) << '\n';
  }
  return baseline.at("missing").empty() ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
