#include "engine/api/messages/rollouts.hpp"

namespace dwcp::api::v1 {

void RolloutRequest::describe(fields::Table& field) {
  field.request("RolloutRequest", "A staged rollout. Hooks are names from each host's configuration.");
  field("hook", hook, "Upgrades a drained host.")
      .required()
      .length(1, 1024)
      .expecting("a name from 'hooks' in the hosts' configuration");
  field("rollback_hook", rollback_hook, "Undoes the upgrade. Without it, a bad release pauses the rollout.")
      .length(0, 1024);
  field("check", check, "Must succeed after the host's return.").length(0, 1024);
  field("stages", stages, "Cumulative percentages of the hosts; 10,50,100 by default.").length(0, 1024);
  field("hosts", hosts, "The hosts to upgrade; all by default.").items(1);
  field("wait_for", wait_for, "The machine's reboot (default), the agent's restart, or the hook's exit.");
  field("at_once", at_once, "Hosts in maintenance together, up to 16; 1 by default.")
      .range(1, node::RolloutSpec::at_once_max);
  field("soak_s", soak, "Time between a stage and its evaluation; 300 by default.").range(0, node::messages::week_s);
  field("timeout_s", timeout, "Time limit for a host's hook, return and check; 1800 by default.")
      .range(1, node::messages::week_s);
  field("window", window,
        "When hosts may enter maintenance, such as 'Sat,Sun 22:00-04:00 +01:00'; UTC without an offset.")
      .length(0, 1024);
  field("trial_guest", trial_guest, "The guest for all trial migrations; a small one by default.").length(0, 1024);
  field("max_slowdown_percent", max_slowdown_percent,
        "How much longer a trial migration may take than before; 40 by default.")
      .range(1, 10'000);
  field("allow_degraded", allow_degraded, "Proceed even if protected guests could not fail over meanwhile.");
  field("migration", migration, "Options for every migration.");
  field("dry_run", dry_run, "Only plan.");
}

void RolloutAction::describe(fields::Table& field) {
  field.request("RolloutAction", "A command for the current rollout.");
  field("action", action, "The command.").required();
  field("skip", skip, "With resume: hosts to leave as they are.");
  field("allow_degraded", allow_degraded, "With resume: proceed without failover capacity.");
  field("rollback_hook", rollback_hook, "With roll_back: replaces the rollout's rollback hook.");
}

void RolloutHost::describe(fields::Table& field) {
  field.response("RolloutHost", "One host of a rollout.");
  field("name", name, "Host name.");
  field("stage", stage, "From 1.");
  field("state", state, "Changed: a hook has started, and the checks have not passed.");
  field("step", step, "While it is in maintenance.");
  field("trial", trial, "The result of its trial migration; the last three are timed.");
  field("slowdown_percent", slowdown_percent, "Of a timed trial, up to 255.");
}

void RolloutMove::describe(fields::Table& field) {
  field.response("RolloutMove", "A migration that a drain is expected to need.");
  field("guest", guest, "Guest name.");
  field("uuid", uuid, "Its UUID.");
  field("from", from, "Source host.");
  field("to", to, "Destination host.");
}

void Rollout::describe(fields::Table& field) {
  field.response("Rollout", "The current or most recent rollout.");
  field("id", id, "Counts from 1; 0 for a dry run.");
  field("state", state, "A completed rollout can be rolled back until it is finalized.");
  field("reason", reason, "Why it is paused, what it waits for, or why a planned one cannot start.");
  field("rollback_cause", rollback_cause, "Why it is rolled back.");
  field("stage", stage, "The current stage, from 1.");
  field("stages", stages, "The number of stages that have hosts.");
  field("hook", hook, "As requested.");
  field("rollback_hook", rollback_hook, "As requested.");
  field("window", window, "As requested.");
  field("asked_by", asked_by, "The requester.");
  field("started_at", started_at, "The time of the request.").timestamp();
  field("coordinator", coordinator, "The host whose agent runs it.");
  field("cluster_version", cluster_version, "The newest release whose stored formats are enabled.");
  field("hosts", hosts, "By stage.");
  field("moves", moves, "Expected migrations, without trials; only in the response to createRollout.");
}

void Hooks::describe(fields::Table& field) {
  field.response("Hooks", "The hooks in a host's configuration.");
  field("hooks", hooks, "Their names.").required();
}

}  // namespace dwcp::api::v1
