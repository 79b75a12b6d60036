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

DWCP_TABLE(MigrateEvent) {
  static const auto table = ObjectTable<MigrateEvent>("migrate", "Moves a VM.")
                                .required("vm", &MigrateEvent::vm, "Which.", StandsFor{a_vm})
                                .required("to", &MigrateEvent::to, "The host it goes to.", StandsFor{a_host})
                                .optional("policy", &MigrateEvent::policy, "What is wanted of it.")
                                .optional("post_copy", &MigrateEvent::post_copy,
                                          "After one round it runs at the destination, and fetches the rest of its "
                                          "memory from there.")
                                .optional("carry", &MigrateEvent::carry,
                                          "Whether the hypervisors' own streams are carried as they are, instead of "
                                          "encoding its memory. Left out: as suits the path.")
                                .optional("copy_disks", &MigrateEvent::copy_disks,
                                          "Disks that the destination does not see travel with it; it is refused "
                                          "otherwise.");
  return table;
}

DWCP_TABLE(CancelEvent) {
  static const auto table = ObjectTable<CancelEvent>("cancel", "Asks a running migration to roll back.")
                                .required("vm", &CancelEvent::vm, "Whose migration.", StandsFor{a_vm})
                                .shorthand("vm");
  return table;
}

DWCP_TABLE(EvacuateEvent) {
  static const auto table =
      ObjectTable<EvacuateEvent>(
          "evacuate",
          "Moves all VMs that a host, or each host of a site or a rack, has at that time to "
          "others: by `priority`, of equal ones the largest first, each to the host with the most "
          "room; with `cluster` as `dwcp evacuate` plans it, others moving where they have to. A "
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
          .optional("policy", &EvacuateEvent::policy, "What is wanted of each.")
          .optional("copy_disks", &EvacuateEvent::copy_disks, "As of `migrate`.")
          .exactly_one_of({"host", "site", "rack"})
          .shorthand("host");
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
  static const auto table =
      ObjectTable<RecallEvent>("recall", "Moves a VM back to the host where it was at the beginning.")
          .required("vm", &RecallEvent::vm, "Which.", StandsFor{a_vm})
          .optional("policy", &RecallEvent::policy, "What is wanted of it.")
          .optional("copy_disks", &RecallEvent::copy_disks, "As of `migrate`.")
          .shorthand("vm");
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
  static const auto table =
      ObjectTable<RebalanceEvent>(
          "rebalance",
          "Moves VMs so that the rules of `cluster` hold, and from full hosts to emptier ones, as "
          "`dwcp rebalance` does.")
          .optional("at_once", &RebalanceEvent::at_once, "At most so many at the same time.", Range{1, 1000})
          .optional("policy", &RebalanceEvent::policy, "What is wanted of each.")
          .optional("copy_disks", &RebalanceEvent::copy_disks, "As of `migrate`.");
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
  static const auto table =
      ObjectTable<PlanEvent>("plan",
                             "Moves VMs as a plan says that was made before, such as one of a live cluster: `dwcp "
                             "evacuate HOST --dry-run --keep FILE` writes it.")
          .required("moves", &PlanEvent::moves, "Who goes where.")
          .optional("at_once", &PlanEvent::at_once, "At most so many from one host at the same time.", Range{1, 1000})
          .optional("by", &PlanEvent::by, "When the last is to have left, from the beginning of the run.",
                    OrTimeOfDay{})
          .optional("policy", &PlanEvent::policy, "What is wanted of each.")
          .optional("copy_disks", &PlanEvent::copy_disks, "As of `migrate`.");
  return table;
}

DWCP_TABLE(Event) {
  static const auto table =
      ObjectTable<Event>("event", "Something that is asked of the engine.")
          .required("at", &Event::at, "When, from the beginning.", OrTimeOfDay{})
          .one_of(&Event::what, Case<MigrateEvent>{"migrate", "Moves a VM."},
                  Case<CancelEvent>{"cancel", "Rolls a migration back."},
                  Case<EvacuateEvent>{"evacuate", "Empties a host."}, Case<ChurnEvent>{"churn", "Moves VMs about."},
                  Case<RecallEvent>{"recall", "Moves a VM back."},
                  Case<RebalanceEvent>{"rebalance", "Evens out what hosts have to carry."},
                  Case<PlanEvent>{"plan", "Moves VMs as was planned before."},
                  Case<TryPathEvent>{"try_path", "Finds out what a path carries."});
  return table;
}

}  // namespace dwcp::config
