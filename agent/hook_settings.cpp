#include "agent/hook_settings.hpp"

namespace dwcp::agent {

void configure_hooks(const AgentFile& file, node::NodeConfig& node, System& system, const ReportProblem& problem) {
  node.time_zone_rule = [&system](const std::string& zone) { return system.time_zone_rule(zone); };
  for (const auto& [name, program] : file.hooks) {
    if (const auto hook = system.hook(program))
      node.hooks[name] = *hook;
    else
      problem("/hooks/" + config::escape_step(name), "hooks." + name + ": " + hook.error().detail);
  }
}

}  // namespace dwcp::agent
