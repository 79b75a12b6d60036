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

#define DWCP_GUEST_EVENT(type)                                                                 \
  DWCP_TABLE(type) {                                                                           \
    static const auto table = ObjectTable<type>("guest request", "A request about one VM.")    \
                                  .required("vm", &GuestEvent::vm, "The VM.", StandsFor{a_vm}) \
                                  .shorthand("vm");                                            \
    return table;                                                                              \
  }
DWCP_GUEST_EVENT(ProtectEvent)
DWCP_GUEST_EVENT(UnprotectEvent)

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
      ObjectTable<MigrateEvent>("migrate", "Moves a VM.")
          .required("vm", &MigrateEvent::vm, "Which.", StandsFor{a_vm})
          .optional("to", &MigrateEvent::to, "The destination; the agent chooses one by default.", StandsFor{a_host}));
  return table;
}

DWCP_TABLE(CancelEvent) {
  static const auto table = ObjectTable<CancelEvent>("cancel", "Asks a running migration to roll back.")
                                .required("vm", &CancelEvent::vm, "Whose migration.", StandsFor{a_vm})
                                .shorthand("vm");
  return table;
}

DWCP_TABLE(EvacuateEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<EvacuateEvent>(
          "evacuate",
          "Drains a host, a rack or a site, as `dwcp evacuate` does. VMs start by `priority`, then by size. A "
          "VM that stays behind, or leaves too late, fails the run, unless `expect` speaks of "
          "`evacuation.left_behind` or `evacuation.late`.")
          .optional("host", &EvacuateEvent::host, "Which host; a pattern: each that matches.", StandsFor{some_hosts})
          .optional("site", &EvacuateEvent::site, "Instead of `host`: all hosts of this site.", StandsFor{a_site})
          .optional("rack", &EvacuateEvent::rack, "Likewise: all hosts of this rack.")
          .optional("to", &EvacuateEvent::to,
                    "The hosts that take them, or patterns; all that they reach when left out. A host that is emptied "
                    "takes none.",
                    StandsFor{some_hosts})
          .optional("at_once", &EvacuateEvent::at_once,
                    "At most so many at the same time: of the site, or of each host that `host` names.", Range{1, 1000})
          .optional("by", &EvacuateEvent::by, "When the last is to have left, from the beginning of the run.",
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
      ObjectTable<ChurnEvent>("churn", "Moves a VM to another host again and again, both drawn from the seed.")
          .required("every", &ChurnEvent::every, "The time between two moves, at least 1ms.")
          .required("until", &ChurnEvent::until, "The last begins before, from the beginning of the run.",
                    OrTimeOfDay{})
          .optional("vms", &ChurnEvent::vms, "Of which VMs; of all when left out.", StandsFor{a_vm})
          .optional("policy", &ChurnEvent::policy, "What is wanted of each.")
          .optional("copy_disks", &ChurnEvent::copy_disks, "As of `migrate`.")
          .optional("post_copy", &ChurnEvent::post_copy, "The share of moves that are by post-copy.")
          .optional("carry", &ChurnEvent::carry, "The share of the others that have `carry`, whatever the path.");
  return table;
}

DWCP_TABLE(RecallEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<RecallEvent>("recall", "Moves a VM back to the host where it was at the beginning.")
          .required("vm", &RecallEvent::vm, "Which.", StandsFor{a_vm})
          .shorthand("vm"));
  return table;
}

DWCP_TABLE(TryPathEvent) {
  static const auto table =
      ObjectTable<TryPathEvent>("try_path",
                                "A host sends to another for up to 3 s, as by `dwcp migrate --dry-run --try-path`. "
                                "Migrations there are then forecast before they begin.")
          .required("from", &TryPathEvent::from, "The host that sends.", StandsFor{a_host})
          .required("to", &TryPathEvent::to, "The other one.", StandsFor{a_host});
  return table;
}

DWCP_TABLE(RebalanceEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<RebalanceEvent>(
          "rebalance",
          "Moves VMs so that the rules of `cluster` hold, and from full hosts to emptier ones, as "
          "`dwcp rebalance` does.")
          .optional("at_once", &RebalanceEvent::at_once, "At most so many at the same time.", Range{1, 1000}));
  return table;
}

DWCP_TABLE(PlanEvent::Move) {
  static const auto table =
      ObjectTable<PlanEvent::Move>("planned move", "One VM of a plan.")
          .required("vm", &PlanEvent::Move::vm, "Which.", StandsFor{a_vm})
          .required("to", &PlanEvent::Move::to, "The host it goes to.", StandsFor{a_host})
          .optional("wave", &PlanEvent::Move::wave, "It begins when all of the wave before are over.", Range{1, 10000});
  return table;
}

DWCP_TABLE(PlanEvent) {
  static const auto table = with_migration_keys(
      ObjectTable<PlanEvent>("plan",
                             "Moves VMs as a plan says that was made before, such as one of a live cluster: `dwcp "
                             "evacuate HOST --dry-run --keep FILE` writes it.")
          .required("moves", &PlanEvent::moves, "Who goes where.")
          .optional("at_once", &PlanEvent::at_once, "At most so many from one host at the same time.", Range{1, 1000})
          .optional("by", &PlanEvent::by, "When the last is to have left, from the beginning of the run.",
                    OrTimeOfDay{}));
  return table;
}

DWCP_TABLE(Event) {
  static const auto table =
      ObjectTable<Event>("event", "Something that is asked of the engine.")
          .optional("at", &Event::at, "The start, from the beginning of the run. Required without `after`.",
                    OrTimeOfDay{})
          .optional("name", &Event::name, "A name that `after` can refer to.")
          .optional("after", &Event::after, "Wait until this earlier event has ended, whatever its outcome.")
          .optional("delay", &Event::delay, "Additional time to wait after that.")
          .optional("via", &Event::via, "The host whose agent receives the request; a suitable one by default.",
                    StandsFor{a_host})
          .one_of(
              &Event::what, Case<MigrateEvent>{"migrate", "Moves a VM."},
              Case<CancelEvent>{"cancel", "Rolls a migration back."},
              Case<EvacuateEvent>{"evacuate", "Empties a host."}, Case<ChurnEvent>{"churn", "Moves VMs about."},
              Case<RecallEvent>{"recall", "Moves a VM back."},
              Case<RebalanceEvent>{"rebalance", "Evens out what hosts have to carry."},
              Case<PlanEvent>{"plan", "Moves VMs as was planned before."},
              Case<TryPathEvent>{"try_path", "Finds out what a path carries."},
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
              Case<DoctorEvent>{"doctor", "`dwcp doctor` on the host. Each finding is logged as `scenario.finding`."});
  return table;
}

}  // namespace dwcp::config
