// The keys of `events`.
#include "scenarios/format/table.hpp"

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::config {

using namespace scenarios;

DWCP_TABLE(migration::Policy);
DWCP_TABLE(MigrateEvent);
DWCP_TABLE(CancelEvent);
DWCP_TABLE(EvacuateEvent);
DWCP_TABLE(ChurnEvent);
DWCP_TABLE(RebalanceEvent);
DWCP_TABLE(PlanEvent::Move);
DWCP_TABLE(PlanEvent);
DWCP_TABLE(ReplicateEvent);
DWCP_TABLE(FailoverEvent);
DWCP_TABLE(DrillEvent);

ShapePtr Binding<EventPolicy>::shape() { return Binding<migration::Policy>::shape(); }
EventPolicy Binding<EventPolicy>::read(const Json& valid) {
  EventPolicy policy{Binding<migration::Policy>::read(valid)};
  detail::each_entry(valid, [&](const std::string& key, const Json&) { policy.given.insert(key); });
  return policy;
}
std::string Binding<EventPolicy>::show(const EventPolicy&) { return {}; }
void Binding<EventPolicy>::write(const EventPolicy& value, Json& into) {
  Binding<migration::Policy>::write(value, into);
}

namespace {

template <class T>
ObjectTable<T> with_migration_keys(ObjectTable<T> table) {
  return table.optional("policy", &T::policy, "Downtime limit, timeouts and throttling.")
      .optional("post_copy", &T::post_copy, "Switch to post-copy after one round.")
      .optional("carry", &T::carry,
                "`true`: pass the hypervisors' streams through; `false`: encode memory. The path decides by default.")
      .optional("copy_disks", &T::copy_disks, "Copy the disks that the destination does not share (`--copy-storage`).")
      .optional("only_disks", &T::only_disks, "Copy these disks (`--copy-disk`).")
      .optional("keep_disks", &T::keep_disks, "Do not copy these disks (`--keep-disk`).")
      .optional("overwrite", &T::overwrite, "Overwrite disk images at the destination.")
      .optional("eject", &T::eject, "Eject media that the destination lacks.")
      .optional("sync_writes", &T::sync_writes, "Writes to copied disks wait for the destination.")
      .optional("offline", &T::offline, "For `evacuate`: also move VMs that are shut off.")
      .optional("stage", &T::stage, "Copy ahead of time, and wait for a `switchover` event (`--stage`).")
      .optional("stage_limit", &T::stage_limit, "With `stage`: cancel if no switchover is requested within this time.")
      .optional("switchover_in", &T::switchover_in, "With `stage`: switch over after this time (`--at`).")
      .optional("switchover_at", &T::switchover_at,
                "With `stage`: switch over at a time of day, counted from the start of a simulated run. It follows "
                "`clock` faults.")
      .optional("mode", &T::mode, "Overrides the detected kind of path.");
}

}  // namespace

#define DWCP_HOST_EVENT(type)                                                                         \
  DWCP_TABLE(type) {                                                                                  \
    static const auto table = ObjectTable<type>("host request", "A request about one host.")          \
                                  .required("host", &HostEvent::host, "The host.", StandsFor{a_host}) \
                                  .shorthand("host");                                                 \
    return table;                                                                                     \
  }
DWCP_HOST_EVENT(CloseEvent)
DWCP_HOST_EVENT(ReleaseEvent)
DWCP_HOST_EVENT(LostEvent)
DWCP_HOST_EVENT(BackEvent)
DWCP_HOST_EVENT(JoinEvent)
DWCP_HOST_EVENT(LeaveEvent)
DWCP_HOST_EVENT(RecoverEvent)
DWCP_HOST_EVENT(RemoveEvent)
DWCP_HOST_EVENT(RevokeEvent)
DWCP_HOST_EVENT(RotateCaEvent)
DWCP_HOST_EVENT(BackupEvent)
DWCP_HOST_EVENT(RestoreEvent)
DWCP_HOST_EVENT(DoctorEvent)
DWCP_HOST_EVENT(ClearCacheEvent)

DWCP_TABLE(WarmCacheEvent) {
  static const auto table =
      ObjectTable<WarmCacheEvent>("warm_cache", "Adds an image's blocks to a host's content cache.")
          .required("host", &HostEvent::host, "The host. It needs `agent.cache.size`.", StandsFor{a_host})
          .required("image", &WarmCacheEvent::image, "The `image` of a VM's disk.")
          .optional("sender", &WarmCacheEvent::sender, "A host of the trust domain that gets the blocks.",
                    StandsFor{a_host});
  return table;
}

#define DWCP_GUEST_EVENT(type)                                                                 \
  DWCP_TABLE(type) {                                                                           \
    static const auto table = ObjectTable<type>("guest request", "A request about one VM.")    \
                                  .required("vm", &GuestEvent::vm, "The VM.", StandsFor{a_vm}) \
                                  .shorthand("vm");                                            \
    return table;                                                                              \
  }
DWCP_GUEST_EVENT(ProtectEvent)
DWCP_GUEST_EVENT(UnprotectEvent)
DWCP_GUEST_EVENT(UnreplicateEvent)
DWCP_GUEST_EVENT(VerifyEvent)
DWCP_GUEST_EVENT(SyncEvent)
DWCP_GUEST_EVENT(DiscardEvent)
DWCP_GUEST_EVENT(ScrubEvent)
DWCP_GUEST_EVENT(CommitEvent)

DWCP_TABLE(RulesEvent) {
  static const auto table =
      ObjectTable<RulesEvent>("rules", "Changes the placement rules, as `dwcp cluster rules` does.")
          .optional("add", &RulesEvent::add, "A new rule, such as `apart db-1 db-2`.")
          .optional("remove", &RulesEvent::remove, "The text of an existing rule.")
          .exactly_one_of({"add", "remove"})
          .shorthand("add");
  return table;
}

DWCP_TABLE(StatusEvent) {
  static const auto table =
      ObjectTable<StatusEvent>(
          "status", "Compares the agents' status with the world. A run with `cluster` also ends with this check.")
          .optional("within", &StatusEvent::within, "The run fails if they still differ after this time.");
  return table;
}

DWCP_TABLE(MigrateEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<MigrateEvent>("migrate", "Migrates a VM.")
          .required("vm", &MigrateEvent::vm, "Which.", StandsFor{a_vm})
          .optional("to", &MigrateEvent::to, "The destination; the agent chooses one by default.", StandsFor{a_host}));
  return table;
}

DWCP_TABLE(CancelEvent) {
  static const auto table =
      ObjectTable<CancelEvent>("cancel", "Asks a running migration to roll back.")
          .required("vm", &CancelEvent::vm, "The VM whose migration is cancelled.", StandsFor{a_vm})
          .shorthand("vm");
  return table;
}

DWCP_TABLE(SwitchoverEvent) {
  static const auto table =
      ObjectTable<SwitchoverEvent>(
          "switchover",
          "Completes staged migrations, as `dwcp switchover` does. The event ends when the request is accepted.")
          .optional("vm", &SwitchoverEvent::vm, "The staged VM; by default all staged plans.", StandsFor{a_vm})
          .optional("in", &SwitchoverEvent::in, "Schedules the switchover after this time.")
          .optional(
              "at", &SwitchoverEvent::at,
              "Schedules it for a time of day, counted from the start of a simulated run. It follows `clock` faults.")
          .shorthand("vm");
  return table;
}

DWCP_TABLE(TuneEvent) {
  static const auto table =
      ObjectTable<TuneEvent>("tune", "Changes a running migration, as `dwcp tune` does.")
          .required("vm", &TuneEvent::vm, "The migrating VM.", StandsFor{a_vm})
          .optional("bandwidth", &TuneEvent::bandwidth, "Bandwidth limit; 0bit/s: none.")
          .optional("downtime", &TuneEvent::downtime, "Downtime limit.")
          .optional("post_copy", &TuneEvent::post_copy, "Switch to post-copy now; needs `policy.allow_post_copy`.");
  return table;
}

DWCP_TABLE(EvacuateEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<EvacuateEvent>("evacuate",
                                 "Drains a host, a rack or a site, as `dwcp evacuate` does. VMs start by `priority`, "
                                 "then by size. A VM that stays behind, or leaves too late, fails the run, unless "
                                 "`expect` has a threshold on `evacuation.left_behind` or `evacuation.late`.")
          .optional("host", &EvacuateEvent::host, "The host, or a pattern that matches hosts.", StandsFor{some_hosts})
          .optional("site", &EvacuateEvent::site, "Instead of `host`: all hosts of this site.", StandsFor{a_site})
          .optional("rack", &EvacuateEvent::rack, "Instead of `host`: all hosts of this rack.")
          .optional("minimize_cost", &EvacuateEvent::minimize_cost,
                    "Chooses the cheapest destinations, by the prices in `agent.place`.")
          .optional("to", &EvacuateEvent::to,
                    "Destination hosts or patterns; all reachable hosts by default. Hosts being drained are excluded.",
                    StandsFor{some_hosts})
          .optional("at_once", &EvacuateEvent::at_once,
                    "Maximum concurrent migrations, for the site or for each host that `host` matches.", Range{1, 1000})
          .optional("by", &EvacuateEvent::by, "Deadline for the last VM to leave, from the start of the run.",
                    OrTimeOfDay{})
          .optional("stay_closed", &EvacuateEvent::stay_closed,
                    "Whether the hosts refuse guests until a `release` event. Otherwise they are released when all "
                    "running evacuations have ended. The default is `true` if the scenario has a `release` event.")
          .exactly_one_of({"host", "site", "rack"})
          .shorthand("host"));
  return table;
}

DWCP_TABLE(ChurnEvent) {
  static const auto table =
      ObjectTable<ChurnEvent>("churn", "Repeatedly migrates a random VM to a random host, chosen by the seed.")
          .required("every", &ChurnEvent::every, "Interval between migrations, at least 1ms.")
          .required("until", &ChurnEvent::until, "All migrations start before this time, from the start of the run.",
                    OrTimeOfDay{})
          .optional("vms", &ChurnEvent::vms, "The VMs to choose from; all by default.", StandsFor{a_vm})
          .optional("policy", &ChurnEvent::policy, "The policy of each migration.")
          .optional("copy_disks", &ChurnEvent::copy_disks, "As in `migrate`.")
          .optional("post_copy", &ChurnEvent::post_copy, "Share of migrations that use post-copy.")
          .optional("carry", &ChurnEvent::carry,
                    "Share of the other migrations that use pass-through (`carry`), regardless of the path.");
  return table;
}

DWCP_TABLE(RecallEvent) {
  static const auto table =
      with_migration_keys(ObjectTable<RecallEvent>("recall", "Migrates a VM back to its initial host.")
                              .required("vm", &RecallEvent::vm, "Which.", StandsFor{a_vm})
                              .shorthand("vm"));
  return table;
}

DWCP_TABLE(TryPathEvent) {
  static const auto table =
      ObjectTable<TryPathEvent>("try_path",
                                "Measures a path for up to 3 s, as `dwcp migrate --dry-run --try-path` does. Later "
                                "migrations on that path are forecast before they start.")
          .required("from", &TryPathEvent::from, "The sending host.", StandsFor{a_host})
          .required("to", &TryPathEvent::to, "The receiving host.", StandsFor{a_host});
  return table;
}

DWCP_TABLE(IndexEvent) {
  static const auto table =
      ObjectTable<IndexEvent>("index",
                              "Indexes a VM's shared disks on another host, as `dwcp migrate --dry-run --index` does. "
                              "The event ends when the index is ready.")
          .required("vm", &IndexEvent::vm, "A VM with `page_cache` or `buffer_pool`.", StandsFor{a_vm})
          .required("to", &IndexEvent::to, "The destination of a later migration.", StandsFor{a_host});
  return table;
}

DWCP_TABLE(RebalanceEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<RebalanceEvent>(
          "rebalance", "Migrates VMs to satisfy the rules of `cluster` and to balance load, as `dwcp rebalance` does.")
          .optional("consolidate", &RebalanceEvent::consolidate, "Packs the VMs onto few hosts instead of balancing.")
          .optional("minimize_cost", &RebalanceEvent::minimize_cost, "Frees rented hosts instead of balancing.")
          .optional("at_once", &RebalanceEvent::at_once, "Maximum concurrent migrations.", Range{1, 1000}));
  return table;
}

DWCP_TABLE(ModelRelease) {
  static const auto table =
      ObjectTable<ModelRelease>("modelled release", "What the hook of a rollout installs.")
          .optional("version", &ModelRelease::version, "The version that upgraded agents report.")
          .optional("reboot", &ModelRelease::reboot, "How long a host is down.")
          .optional("speed", &ModelRelease::speed, "The share of their rate that an upgraded host's links keep.")
          .optional("breaks", &ModelRelease::breaks,
                    "What fails on an upgraded host. `outgoing`: only migrations that leave it.")
          .optional("breaks_after", &ModelRelease::breaks_after, "The time from the boot until migrations fail.");
  return table;
}

DWCP_TABLE(RolloutEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<RolloutEvent>("rollout",
                                "Has the defaults of `dwcp rollout`, and lasts until the rollout pauses or ends.")
          .optional("release", &RolloutEvent::release, "The release.")
          .optional("stages", &RolloutEvent::stages, "Cumulative percentages of the hosts.")
          .optional("hosts", &RolloutEvent::hosts, "The hosts to upgrade; all by default.", StandsFor{a_host})
          .optional("hosts_at_once", &RolloutEvent::hosts_at_once, "Hosts in maintenance together.", Range{1, 16})
          .optional("soak", &RolloutEvent::soak, "Time between a stage and its evaluation.")
          .optional("host_timeout", &RolloutEvent::timeout, "Time limit for a host's hook, return and check.")
          .optional("window", &RolloutEvent::window,
                    "The maintenance window. Agents' clocks start on a Thursday at 00:00 UTC.")
          .optional("trial_vm", &RolloutEvent::trial_vm, "The VM for all trial migrations.", StandsFor{a_vm})
          .optional("max_slowdown_percent", &RolloutEvent::max_slowdown_percent,
                    "How much longer a trial may take than before.")
          .optional("allow_degraded", &RolloutEvent::allow_degraded, "Proceed without failover capacity.")
          .optional("rollback", &RolloutEvent::rollback, "Whether there is a rollback hook."));
  return table;
}

DWCP_TABLE(RolloutActionEvent) {
  static const auto table =
      ObjectTable<RolloutActionEvent>("rollout action", "Lasts until the rollout pauses or ends.")
          .required("do", &RolloutActionEvent::action, "The command.")
          .optional("skip", &RolloutActionEvent::skip, "With `resume`: hosts to leave as they are.", StandsFor{a_host})
          .shorthand("do");
  return table;
}

DWCP_TABLE(PlanEvent::Move) {
  static const auto table = ObjectTable<PlanEvent::Move>("planned move", "One VM of a plan.")
                                .required("vm", &PlanEvent::Move::vm, "Which.", StandsFor{a_vm})
                                .required("to", &PlanEvent::Move::to, "The destination host.", StandsFor{a_host})
                                .optional("wave", &PlanEvent::Move::wave,
                                          "The migration starts when the previous wave has finished.", Range{1, 10000});
  return table;
}

DWCP_TABLE(PlanEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<PlanEvent>(
          "plan",
          "Runs a saved plan, such as one that `dwcp evacuate HOST --dry-run --keep FILE` wrote on a live cluster.")
          .required("moves", &PlanEvent::moves, "The VMs and their destinations.")
          .optional("at_once", &PlanEvent::at_once, "Maximum concurrent migrations per source host.", Range{1, 1000})
          .optional("by", &PlanEvent::by, "Deadline for the last VM to leave, from the start of the run.",
                    OrTimeOfDay{}));
  return table;
}

DWCP_TABLE(Event) {
  static const auto table =
      ObjectTable<Event>("event", "A request to the engine.")
          .optional("at", &Event::at, "The start, from the beginning of the run. Required without `after`.",
                    OrTimeOfDay{})
          .optional("name", &Event::name, "A name that `after` can refer to.")
          .optional("after", &Event::after, "Wait until this earlier event has ended, whatever its outcome.")
          .optional("delay", &Event::delay, "Additional time to wait after that.")
          .optional("via", &Event::via, "The host whose agent receives the request; a suitable one by default.",
                    StandsFor{a_host})
          .one_of(
              &Event::what, Case<MigrateEvent>{"migrate", "Migrates a VM."},
              Case<CancelEvent>{"cancel", "Rolls a migration back."}, Case<EvacuateEvent>{"evacuate", "Drains a host."},
              Case<ChurnEvent>{"churn", "Migrates VMs at random."},
              Case<RecallEvent>{"recall", "Migrates a VM back to its initial host."},
              Case<RebalanceEvent>{"rebalance", "Balances load across hosts."},
              Case<PlanEvent>{"plan", "Runs a saved plan."},
              Case<TryPathEvent>{"try_path", "Measures a path's throughput."},
              Case<CloseEvent>{"close", "The host accepts no guests until it is released."},
              Case<ReleaseEvent>{"release", "`dwcp release`: the host accepts guests again."},
              Case<LostEvent>{"lost", "`dwcp cluster lost`: confirms that the host is off."},
              Case<BackEvent>{"back", "`dwcp cluster back`: withdraws that."},
              Case<JoinEvent>{"join", "`dwcp cluster join`. The host's agent does not run before."},
              Case<LeaveEvent>{"leave", "`dwcp cluster leave` on the host, whose agent then stops."},
              Case<RecoverEvent>{"recover", "`dwcp cluster recover` on the host, after the loss of the quorum."},
              Case<ProtectEvent>{"protect", "`dwcp protect`: enables failover for the VM."},
              Case<UnprotectEvent>{"unprotect", "Disables failover for the VM."},
              Case<RulesEvent>{"rules", "Adds or removes a placement rule."},
              Case<StatusEvent>{"status", "Checks the agents' status."},
              Case<RemoveEvent>{"remove", "`dwcp cluster remove`: removes a dead host."},
              Case<RevokeEvent>{"revoke", "`dwcp pki revoke`: revokes the host's certificates."},
              Case<RotateCaEvent>{
                  "rotate_ca", "`dwcp pki rotate` on the host, then `--finish`. Later `join` events need it as `via`."},
              Case<BackupEvent>{"backup", "`dwcp cluster backup` on the host."},
              Case<RestoreEvent>{"restore", "`dwcp cluster restore` of the last backup, on the host."},
              Case<DoctorEvent>{"doctor", "`dwcp doctor` on the host. Each finding is logged as `scenario.finding`."},
              Case<SwitchoverEvent>{"switchover", "Completes a staged migration, or staged plans."},
              Case<TuneEvent>{"tune", "Changes a running migration."},
              Case<ReplicateEvent>{"replicate", "`dwcp replicate`: starts replication, or changes its settings."},
              Case<UnreplicateEvent>{"unreplicate",
                                     "`dwcp replicate --off`: ends replication and deletes the replica."},
              Case<SyncEvent>{"sync", "`dwcp replicate --sync`: makes a recovery point, and waits for it."},
              Case<VerifyEvent>{"verify", "`dwcp replicate --verify`: compares and repairs the replica."},
              Case<ScrubEvent>{"scrub", "`dwcp replicate --scrub`: checks the replica against its digests."},
              Case<CommitEvent>{"commit", "`dwcp failover --commit`: deletes the points that a failover has kept."},
              Case<IndexEvent>{"index", "Prepares disk lookups on a destination."},
              Case<DiscardEvent>{"discard", "`dwcp replicate --discard`: deletes the disks preserved by a failover."},
              Case<FailoverEvent>{"failover", "`dwcp failover`: starts VMs from their replicas."},
              Case<DrillEvent>{"drill", "`dwcp drill`: boots and checks replicas."},
              Case<WarmCacheEvent>{"warm_cache", "`dwcp cache warm`: adds an image to the content cache."},
              Case<ClearCacheEvent>{"clear_cache", "`dwcp cache clear` on the host."},
              Case<RolloutEvent>{"rollout", "`dwcp rollout`: upgrades the hosts in stages."},
              Case<RolloutActionEvent>{"rollout_action",
                                       "Pauses, resumes, rolls back, cancels or finalizes the rollout."});
  return table;
}

}  // namespace dwcp::config
