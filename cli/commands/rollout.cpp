// dwcp rollout: upgrades all hosts in stages while their guests keep running.
#include "cli/actions.hpp"
#include "cli/commands/migration_options.hpp"
#include "cli/rollout/requests.hpp"

namespace dwcp::cli {
namespace {

struct RolloutCommand : PlanOrder {
  MigrationOptions migration;
  std::string soak, host_timeout, window;
  std::string wait_for;
  v1::RolloutRequest wanted;
  std::optional<v1::RolloutCommand> action;
  std::vector<std::string> skip;
  bool watch = false;
};

// Returns --hook, which all the others need.
CLI::Option* add_rollout_start_options(CLI::App& app, RolloutCommand& o) {
  CLI::Option* const hook =
      app.add_option("--hook", o.wanted.hook, "start a rollout: the entry of each host's 'hooks' that upgrades it");
  const std::size_t first = app.get_options().size();
  app.add_option("--stages", o.wanted.stages, "cumulative percentages of the hosts; default: 10,50,100");
  app.add_option("--wait-for", o.wait_for, "the machine's reboot (default), the agent's restart, or the hook's exit")
      ->check(CLI::IsMember({"reboot", "restart", "exit"}));
  app.add_option("--check", o.wanted.check, "a hook that must succeed after a host's return");
  app.add_option("--host", o.wanted.hosts, "the hosts to upgrade; default: all")->delimiter(',');
  app.add_option("--hosts-at-once", o.wanted.at_once, "hosts in maintenance together, up to 16; default: 1");
  app.add_option("--trial-guest", o.wanted.trial_guest, "the guest for all trial migrations; default: a small one");
  app.add_option("--max-slowdown", o.wanted.max_slowdown_percent,
                 "percent by which a trial may take longer than before; default: 40");
  app.add_option("--soak", o.soak, "time between a stage and its evaluation; default: 5min");
  app.add_option("--host-timeout", o.host_timeout, "time limit for a host's hook, return and check; default: 30min");
  app.add_option("--window", o.window,
                 "when hosts may enter maintenance, such as 'Sat,Sun 22:00-04:00 Europe/Berlin'; default zone: local");
  CLI::Option* const dry_run =
      app.add_flag("--dry-run", o.dry_run, "show the stages, migrations and obstacles; change nothing");
  CLI::Option* const keep =
      app.add_option("--save,--keep", o.keep, "save the cluster and the rollout to a new scenario file")
          ->needs(dry_run);
  app.add_flag("--simulate", o.simulate, "run the saved scenario and show its report")->needs(keep);
  add_migration_options(app, o.migration);
  app.remove_option(app.get_option("--offline"));
  app.remove_option(app.get_option("--at"));
  app.get_option("--stage")->description("stage the next host's guests while the current host is patched");
  const std::vector<CLI::Option*> options = app.get_options();
  for (std::size_t i = first; i < options.size(); ++i) options[i]->needs(hook);
  return hook;
}

ExitCode run_rollout_command(RolloutCommand o, bool has_hook) {
  if (o.action) return control_rollout(o, {*o.action, o.skip, o.wanted.allow_degraded, o.wanted.rollback_hook});
  if (!has_hook && (o.wanted.allow_degraded || !o.wanted.rollback_hook.empty()))
    throw Error(Errc::bad_value, "these options need --hook, --resume or --roll-back");
  if (!has_hook) return show_rollout(o, o.watch);
  check_migration_options(o.migration);
  o.wanted.migration = migration_options_of(o.migration);
  o.wanted.wait_for = fields::enum_named<node::RolloutSpec::WaitFor>(o.wait_for);
  o.wanted.dry_run = o.dry_run;
  o.wanted.soak = optional_duration(o.soak);
  o.wanted.timeout = optional_duration(o.host_timeout);
  if (!o.window.empty()) o.wanted.window = local_window(o.window);
  return request_rollout(o, o.wanted);
}

}  // namespace

Run setup_rollout(CLI::App& app) {
  const auto o = std::make_shared<RolloutCommand>();
  const CLI::App* const start = add_action(app, "start", "start a rollout; needs --hook");
  const CLI::App* const status = add_action(app, "status", "show the current rollout; the default");
  std::vector<CLI::Option*> modes{
      add_action(app, "watch", app.add_flag("--watch", o->watch, "follow the current rollout"))};
  const auto add_mode = [&](const std::string& name, v1::RolloutCommand action, const char* help) {
    const auto choose = [o, action] { o->action = action; };
    return modes.emplace_back(add_action(app, name, app.add_flag_callback("--" + name, choose, help)));
  };
  add_mode("pause", v1::RolloutCommand::pause, "stop draining and start no more hooks");
  CLI::Option* const resume = add_mode("resume", v1::RolloutCommand::resume, "continue a paused rollout or rollback");
  app.add_option("--skip", o->skip, "hosts to leave as they are")->delimiter(',')->needs(resume);
  add_mode("roll-back", v1::RolloutCommand::roll_back, "run the rollback hook on all changed hosts");
  add_mode("cancel", v1::RolloutCommand::cancel, "end the rollout, and leave all hosts as they are");
  add_mode("finalize", v1::RolloutCommand::finalize, "rule out a rollback, and enable the release's stored formats");
  app.add_option("--rollback-hook", o->wanted.rollback_hook,
                 "the hook that undoes the upgrade; without it, a bad release pauses the rollout");
  app.add_flag("--allow-degraded", o->wanted.allow_degraded,
               "proceed even if protected guests could not fail over meanwhile");
  modes.push_back(add_rollout_start_options(app, *o));
  app.add_flag("--detach", o->detach, "return without following the rollout");
  app.add_flag("--json", o->json, "print the rollout as JSON");
  app.add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
  return [o, modes, start, status] {
    const bool has_hook = modes.back()->count() > 0;
    if (start->parsed() && !has_hook) throw Error(Errc::bad_value, "start needs --hook NAME");
    if (std::ranges::count_if(modes, [](const CLI::Option* mode) { return mode->count() > 0; }) + status->parsed() > 1)
      throw Error(Errc::bad_value,
                  "expected only one of start (--hook), status, watch, pause, resume, roll-back, cancel and finalize");
    return run_rollout_command(*o, has_hook);
  };
}

}  // namespace dwcp::cli
