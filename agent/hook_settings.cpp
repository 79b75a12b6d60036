#include "agent/hook_settings.hpp"

namespace dwcp::agent {
namespace {

void configure_migration_hooks(const AgentFile& file, node::NodeConfig& node, const ReportProblem& problem) {
  using migration::HookConfig;
  const auto programs = [&](const std::string& event, const std::vector<std::string>& names) {
    std::vector<HookConfig::Program> found;
    for (const std::string& name : names) {
      if (node.hooks.contains(name)) found.push_back(node.hooks.at(name));
      if (!file.hooks.contains(name))
        problem("/migration_hooks/" + event,
                "migration_hooks." + event + " names '" + name +
                    "', which is not defined; add it as in hooks: {NAME: /path/to/program}");
    }
    return found;
  };
  const MigrationHooksSection& wanted = file.migration_hooks;
  if (wanted.timeout <= Duration(0) || wanted.timeout > HookConfig::timeout_max)
    problem("/migration_hooks/timeout", "migration_hooks.timeout is " + to_string(wanted.timeout) +
                                            "; expected more than 0, and at most " +
                                            to_string(HookConfig::timeout_max));
  node.agent.hooks = {.prepare = programs("prepare", wanted.prepare),
                      .resume = programs("resume", wanted.resume),
                      .release = programs("release", wanted.release),
                      .rollback = programs("rollback", wanted.rollback),
                      .timeout = wanted.timeout,
                      .site = node.place.site};
}

}  // namespace

void configure_hooks(const AgentFile& file, node::NodeConfig& node, System& system, const ReportProblem& problem) {
  node.time_zone_rule = [&system](const std::string& zone) { return system.time_zone_rule(zone); };
  for (const auto& [name, program] : file.hooks) {
    if (const auto hook = system.hook(program))
      node.hooks[name] = *hook;
    else
      problem("/hooks/" + config::escape_step(name), "hooks." + name + ": " + hook.error().detail);
  }
  configure_migration_hooks(file, node, problem);
}

}  // namespace dwcp::agent
