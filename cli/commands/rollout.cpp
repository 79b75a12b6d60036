// dwcp rollout: upgrades all hosts in stages while their guests keep running.
#include "cli/commands/migration_options.hpp"
#include "cli/rollout/requests.hpp"

namespace dwcp::cli {
namespace {

struct RolloutCommand : PlanOrder {
  MigrationOptions migration;
  std::string soak, host_timeout, window;
  bool watch = false;
};

// An option whose value goes into the request unchanged.
template <class T>
CLI::Option* add_rollout_field(CLI::App& app, RolloutCommand& command, const char* flag, const char* field,
                               const char* help) {
  return app.add_option_function<T>(
      flag, [&command, field](const T& value) { command.wanted[field] = value; }, help);
}

// Returns --hook, which all the others need.
CLI::Option* add_rollout_start_options(CLI::App& app, RolloutCommand& o) {
  CLI::Option* const hook = add_rollout_field<std::string>(
      app, o, "--hook", "hook", "start a rollout: the entry of each host's 'hooks' that upgrades it");
  const std::size_t first = app.get_options().size();
  add_rollout_field<std::string>(app, o, "--stages", "stages",
                                 "cumulative percentages of the hosts; default: 10,50,100");
  add_rollout_field<std::string>(app, o, "--wait-for", "wait_for",
                                 "the machine's reboot (default), the agent's restart, or the hook's exit")
      ->check(CLI::IsMember({"reboot", "restart", "exit"}));
  add_rollout_field<std::string>(app, o, "--check", "check", "a hook that must succeed after a host's return");
  add_rollout_field<std::vector<std::string>>(app, o, "--host", "hosts", "the hosts to upgrade; default: all")
      ->delimiter(',');
  add_rollout_field<unsigned>(app, o, "--hosts-at-once", "at_once",
                              "hosts in maintenance together, up to 16; default: 1");
  add_rollout_field<std::string>(app, o, "--trial-guest", "trial_guest",
                                 "the guest for all trial migrations; default: a small one");
  add_rollout_field<unsigned>(app, o, "--max-slowdown", "max_slowdown_percent",
                              "percent by which a trial may take longer than before; default: 40");
  app.add_option("--soak", o.soak, "time between a stage and its evaluation; default: 5min");
  app.add_option("--host-timeout", o.host_timeout, "time limit for a host's hook, return and check; default: 30min");
  app.add_option("--window", o.window,
                 "when hosts may enter maintenance, in local time, such as 'Sat,Sun 22:00-04:00'");
  CLI::Option* const dry_run =
      app.add_flag("--dry-run", o.dry_run, "show the stages, migrations and obstacles; change nothing");
  CLI::Option* const keep =
      app.add_option("--keep", o.keep, "save the cluster and the rollout to a new scenario file")->needs(dry_run);
  app.add_flag("--simulate", o.simulate, "run the saved scenario and show its report")->needs(keep);
  add_migration_options(app, o.migration);
  app.remove_option(app.get_option("--offline"));
  app.remove_option(app.get_option("--at"));
  app.get_option("--stage")->description("stage the next host's guests while the current host is patched");
  const std::vector<CLI::Option*> options = app.get_options();
  for (std::size_t i = first; i < options.size(); ++i) options[i]->needs(hook);
  return hook;
}

ExitCode run_rollout_command(RolloutCommand o) {
  if (o.wanted.contains("action")) return control_rollout(o);
  if (o.wanted.empty()) return show_rollout(o, o.watch);
  if (!o.wanted.contains("hook")) throw Error(Errc::bad_value, "these options need --hook, --resume or --roll-back");
  check_migration_options(o.migration);
  o.wanted["migration"] = migration_options_of(o.migration);
  o.wanted["dry_run"] = o.dry_run;
  if (!o.soak.empty()) o.wanted["soak_s"] = to_seconds(parse_duration(o.soak).value());
  if (!o.host_timeout.empty()) o.wanted["timeout_s"] = to_seconds(parse_duration(o.host_timeout).value());
  if (!o.window.empty()) o.wanted["window"] = local_window(o.window);
  return request_rollout(o);
}

}  // namespace

Run setup_rollout(CLI::App& app) {
  const auto o = std::make_shared<RolloutCommand>();
  std::vector<CLI::Option*> modes{
      app.add_flag("--watch", o->watch, "follow the current rollout; without options, its state is shown once")};
  const auto add_action = [&](const char* flag, const char* action, const char* help) {
    return modes.emplace_back(app.add_flag_callback(
        flag, [o, action] { o->wanted["action"] = action; }, help));
  };
  add_action("--pause", "pause", "stop draining and start no more hooks");
  CLI::Option* const resume = add_action("--resume", "resume", "continue a paused rollout or rollback");
  add_rollout_field<std::vector<std::string>>(app, *o, "--skip", "skip", "hosts to leave as they are")
      ->delimiter(',')
      ->needs(resume);
  add_action("--roll-back", "roll_back", "run the rollback hook on all changed hosts");
  add_action("--cancel", "cancel", "end the rollout, and leave all hosts as they are");
  add_action("--finalize", "finalize", "rule out a rollback, and enable the release's stored formats");
  add_rollout_field<std::string>(app, *o, "--rollback-hook", "rollback_hook",
                                 "the hook that undoes the upgrade; without it, a bad release pauses the rollout");
  app.add_flag_callback(
      "--allow-degraded", [o] { o->wanted["allow_degraded"] = true; },
      "proceed even if protected guests could not fail over meanwhile");
  modes.push_back(add_rollout_start_options(app, *o));
  app.add_flag("--detach", o->detach, "return without following the rollout");
  app.add_flag("--json", o->json, "print the rollout as JSON");
  app.add_option("--socket", o->socket, "control socket of this host's agent")->capture_default_str();
  return [o, modes] {
    if (std::ranges::count_if(modes, [](const CLI::Option* mode) { return mode->count() > 0; }) > 1)
      throw Error(Errc::bad_value,
                  "expected only one of --hook, --watch, --pause, --resume, --roll-back, --cancel and --finalize");
    return run_rollout_command(*o);
  };
}

}  // namespace dwcp::cli
