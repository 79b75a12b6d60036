// Two nodes as in tests/unit/engine/node, the first of which serves the control socket.
#pragma once

#include "cli/agent/process.hpp"
#include "cli/agent/process_figures.hpp"
#include "tests/paths.hpp"
#include "tests/unit/cli/transfer/process.hpp"
#include "tests/unit/engine/node/two_nodes.hpp"

namespace dwcp::cli {

inline Task<void> serve_node(node::Node& node, ControlServer& server, std::filesystem::path directory) {
  Settings settings;
  settings.state = directory / "state";
  settings.authority = directory / "authority";
  Services services(node, settings, native_system());
  services.api().tell_of_process(look_at_process);
  co_await services.run(&server);
}

class TwoAgents : public node::test::TwoNodes {
 protected:
  TwoAgents() {
    a_.life = [this](node::Node& node) -> Task<void> {
      ControlServer server(node, socket(), "");
      co_await serve_node(node, server, folder_.path());
    };
  }
  std::filesystem::path socket() const { return folder_.path() / "control.sock"; }

  // dwcp COMMAND... --socket PATH
  std::unique_ptr<Process> program(const std::string& name, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), program_path());
    arguments.insert(arguments.end(), {"--socket", socket().string()});
    return std::make_unique<Process>(folder_.path(), name, arguments);
  }

  platform::native::TemporaryFolder folder_;
};

}  // namespace dwcp::cli
