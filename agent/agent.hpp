// A host's complete agent. `dwcp agent`, `dwcp try` and every scenario host construct this class.
//
//   const agent::Settings settings = agent::load_settings("/etc/dwcp/agent.yaml", {}).value();
//   platform::native::NativePlatform platform({.root = settings.state});
//   agent::Agent agent(platform, hypervisor, settings);
//   platform.run(agent.run());
#pragma once

#include "agent/services.hpp"

namespace dwcp::agent {

class Agent {
 public:
  // The platform, hypervisor and system outlive the agent. The platform's storage is the state directory.
  // Throws Error(bad_configuration).
  Agent(platform::Platform& platform, migration::Hypervisor& hypervisor, const Settings& settings,
        System& system = native_system());

  // As Services::run(). Call it once.
  Task<void> run(LocalClients* local = nullptr) { return services_.run(local); }

  node::Node& node() { return node_; }
  api::Server& api() { return services_.api(); }
  // Changed files are also loaded every few seconds.
  void reload_certificates() { services_.reload_certificates(); }

 private:
  std::shared_ptr<platform::Platform> network_;  // the given platform, with the edge network
  node::Node node_;
  Services services_;
};

}  // namespace dwcp::agent
