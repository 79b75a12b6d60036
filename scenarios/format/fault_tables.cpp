// The keys of `faults`.
#include "scenarios/format/table.hpp"

#include <algorithm>

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::scenarios {

BitRate RateOrShare::of(BitRate described) const {
  if (!share) return rate;
  return BitRate(
      std::max<std::uint64_t>(1, static_cast<std::uint64_t>(static_cast<double>(described.value) * share->value)));
}

}  // namespace dwcp::scenarios

namespace dwcp::config {

using namespace scenarios;

DWCP_BINDING(RateOrShare);

ShapePtr Binding<RateOrShare>::shape() {
  const ShapePtr rate = Binding<BitRate>::shape(), share = Binding<Fraction>::shape();
  Shape shape = *rate;
  shape.noun = "a rate or a share";
  shape.pattern = "(" + rate->pattern + ")|(" + share->pattern + ")";
  shape.units += ", " + share->units;
  shape.objection = [rate, share](const std::string& text) {
    return text.ends_with('%') ? share->objection(text) : rate->objection(text);
  };
  return std::make_shared<const Shape>(std::move(shape));
}
RateOrShare Binding<RateOrShare>::read(const Json& valid) {
  const auto text = Binding<std::string>::read(valid);
  if (text.ends_with('%')) return {.rate = BitRate(0), .share = parse_fraction(text).value()};
  return {.rate = parse_bit_rate(text).value()};
}
std::string Binding<RateOrShare>::show(const RateOrShare&) { return {}; }
void Binding<RateOrShare>::write(const RateOrShare& value, Json& into) {
  if (value.share)
    Binding<Fraction>::write(*value.share, into);
  else
    Binding<BitRate>::write(value.rate, into);
}

DWCP_TABLE(CutFault);
DWCP_TABLE(PartitionFault);
DWCP_TABLE(FlapFault);
DWCP_TABLE(LinkChange);
DWCP_TABLE(HypervisorFault);
DWCP_TABLE(DestroyFault);
DWCP_TABLE(LoseFault);
DWCP_TABLE(StorageFault);
DWCP_TABLE(RdmaFault);
DWCP_TABLE(ClockFault);
DWCP_TABLE(MemoryFault);
DWCP_TABLE(ByzantineFault);
DWCP_TABLE(RareFault);
DWCP_TABLE(RandomFaults);
DWCP_TABLE(KillFault);
DWCP_TABLE(CrashFault);
DWCP_TABLE(PowerFault);

DWCP_TABLE(CutFault) {
  static const auto table = ObjectTable<CutFault>("cut", "A link that carries nothing.")
                                .required("link", &CutFault::link, "Its name, or `all`.", StandsFor{a_link})
                                .optional("for", &CutFault::lasting, "How long; to the end when left out.")
                                .optional("direction", &CutFault::direction,
                                          "`forward`: only what goes from the first end to the second; `backward`: "
                                          "only the other way.")
                                .shorthand("link");
  return table;
}

DWCP_TABLE(PartitionFault) {
  static const auto table =
      ObjectTable<PartitionFault>("partition", "Nothing passes between some hosts and switches and all others.")
          .required("nodes", &PartitionFault::nodes, "The one side; links within it, and within the rest, carry on.",
                    AtLeast{1}, StandsFor{a_node})
          .optional("for", &PartitionFault::lasting, "How long; to the end when left out.")
          .shorthand("nodes");
  return table;
}

DWCP_TABLE(FlapFault) {
  static const auto table = ObjectTable<FlapFault>("flap", "A link that goes down and up again and again.")
                                .required("link", &FlapFault::link, "Its name, or `all`.", StandsFor{a_link})
                                .optional("times", &FlapFault::times, "How often.", Range{1, 1000})
                                .optional("down", &FlapFault::down, "How long it is down each time.")
                                .optional("up", &FlapFault::up, "How long it is up in between.")
                                .shorthand("link");
  return table;
}

DWCP_TABLE(LinkChange) {
  static const auto table =
      ObjectTable<LinkChange>("change", "A link whose properties change.")
          .required("link", &LinkChange::link, "Its name, or `all`.", StandsFor{a_link})
          .optional("rate", &LinkChange::rate, "The new rate, or a share of the one that the topology says, `10%`.")
          .optional("delay", &LinkChange::delay, "The new delay, one way.")
          .optional("jitter", &LinkChange::jitter, "The new jitter.")
          .optional("loss", &LinkChange::loss, "The new share of packets lost.")
          .optional("loss_burst", &LinkChange::loss_burst, "The new mean number of packets lost in a row.",
                    Range{1, 10000})
          .optional("duplicate", &LinkChange::duplicate, "The new share that comes twice.")
          .optional("reorder", &LinkChange::reorder, "The new share that is overtaken.")
          .optional("corrupt", &LinkChange::corrupt, "The new share of changed segments.")
          .optional("direction", &LinkChange::direction, "Of which way, as in `cut`.")
          .optional("for", &LinkChange::lasting,
                    "How long; then what was changed is again as the topology says. To the end "
                    "when left out.");
  return table;
}

namespace {

// Of an agent, or of its machine.
template <class T>
ObjectTable<T> process_fault() {
  return ObjectTable<T>("process fault", "An agent that ends without a word; its guests run on.")
      .required("host", &T::host, "Whose agent.", StandsFor{a_host})
      .optional("restart_after", &T::restart_after, "When it is back; never when left out.")
      .shorthand("host");
}

}  // namespace

DWCP_TABLE(KillFault) {
  static const auto table = process_fault<KillFault>();
  return table;
}
DWCP_TABLE(CrashFault) {
  static const auto table = process_fault<CrashFault>();
  return table;
}
DWCP_TABLE(PowerFault) {
  static const auto table = process_fault<PowerFault>();
  return table;
}

DWCP_TABLE(HypervisorFault) {
  static const auto table =
      ObjectTable<HypervisorFault>("hypervisor",
                                   "A hypervisor that does what its agent says, and answers late: a guest is seen to "
                                   "stand still before the call that stopped it has returned. Or it does not answer, "
                                   "until it is restarted: then what was asked fails, done or not, and migrations that "
                                   "were under way are over.")
          .required("host", &HypervisorFault::host, "Whose.", StandsFor{a_host})
          .optional("answers", &HypervisorFault::answers, "`late` or `never`.")
          .optional("by", &HypervisorFault::by, "Of `late`: each answer by up to so much.")
          .optional("for", &HypervisorFault::lasting,
                    "How long; to the end when left out. With `never`: when it is restarted.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(DestroyFault) {
  static const auto table =
      ObjectTable<DestroyFault>("destroy",
                                "Somebody ends a guest where it runs, whatever becomes of it. It need not run at the "
                                "end, and may run on one host at most.")
          .required("vm", &DestroyFault::vm, "Which.", StandsFor{a_vm})
          .shorthand("vm");
  return table;
}

DWCP_TABLE(LoseFault) {
  static const auto table =
      ObjectTable<LoseFault>("lose",
                             "A host whose power fails for good. Somebody confirms it, as by `dwcp cluster lost`: its "
                             "VMs with `protect` start elsewhere, and others are not judged any more.")
          .required("host", &LoseFault::host, "Which; a pattern: each that matches.", StandsFor{some_hosts})
          .optional("confirmed_after", &LoseFault::confirmed_after, "When it is confirmed.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(StorageFault) {
  static const auto table =
      ObjectTable<StorageFault>("storage", "Trouble with a host's storage: full, slow, or torn.")
          .required("host", &StorageFault::host, "Whose.", StandsFor{a_host})
          .optional("capacity", &StorageFault::capacity, "Nothing more fits beyond this size.")
          .optional("access", &StorageFault::access, "What each read and write takes besides the transfer from now on.")
          .optional("sync", &StorageFault::sync, "What making it durable takes from now on.")
          .optional("rate", &StorageFault::rate, "Of transfers from now on.")
          .optional("tear", &StorageFault::tear,
                    "From now on the last write that was not synced is torn when the machine crashes.");
  return table;
}

DWCP_TABLE(RdmaFault) {
  static const auto table = ObjectTable<RdmaFault>("rdma_down", "An RDMA adapter that fails; its host's TCP goes on.")
                                .required("host", &RdmaFault::host, "Whose, a host with `rdma`.", StandsFor{a_host})
                                .optional("for", &RdmaFault::lasting, "How long; to the end when left out.")
                                .shorthand("host");
  return table;
}

DWCP_TABLE(ClockFault) {
  static const auto table =
      ObjectTable<ClockFault>("clock", "A host whose clock is wrong, for all of its processes.")
          .required("host", &ClockFault::host, "Whose.", StandsFor{a_host})
          .optional("ahead", &ClockFault::ahead, "Its date is so far in the future.")
          .optional("behind", &ClockFault::behind, "Its date is so far in the past.")
          .optional("drift_ppm", &ClockFault::drift_ppm,
                    "It gains so many microseconds a second; negative: it loses them.", Range{-100'000, 100'000})
          .optional("for", &ClockFault::lasting, "How long; to the end when left out.");
  return table;
}

DWCP_TABLE(MemoryFault) {
  static const auto table =
      ObjectTable<MemoryFault>("memory",
                               "A host short of memory: what its agent holds within a budget does not grow, and a "
                               "migration that begins gets smaller caches. It takes longer, and nothing else.")
          .required("host", &MemoryFault::host, "Which.", StandsFor{a_host})
          .optional("left", &MemoryFault::left,
                    "What its agent may still take, and goes on finding there: others take what it gives back.")
          .optional("for", &MemoryFault::lasting, "How long; to the end when left out.");
  return table;
}

DWCP_TABLE(ByzantineFault) {
  static const auto table =
      ObjectTable<ByzantineFault>("byzantine",
                                  "A host that lies: what its agent says to others is altered, left out, repeated or "
                                  "said too early. Each seed draws which of it, how often, and how. Guests that such a "
                                  "host had are not judged, and the result names them.")
          .required("host", &ByzantineFault::host, "Which.", StandsFor{a_host})
          .optional("chance", &ByzantineFault::chance, "Of a lie, each time that it says something: at most this.")
          .optional(
              "about", &ByzantineFault::about,
              "`message`: what agents agree upon; `control`: what sessions say of themselves; `chunk`: guests' "
              "memory and state; `vote`: what it says to other voters where hosts of several parties decide, and "
              "what it signs there: it proposes one thing to some and another to the rest; `load`: what room it has "
              "for guests of lost hosts; `paths`: how far it is from others. All when left out.")
          .optional("for", &ByzantineFault::lasting, "How long; to the end when left out.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(RareFault) {
  static const auto table =
      ObjectTable<RareFault>("rare",
                             "Rare paths of the engine are taken: a stream dies, a word comes late. Each seed "
                             "draws which of them, and how often.")
          .optional("chance", &RareFault::chance, "Of each, each time that it could be taken: at most this.")
          .optional("points", &RareFault::points, "Only these; all when left out (docs/explore.md lists them).")
          .shorthand("chance");
  return table;
}

DWCP_TABLE(RandomFaults) {
  static const auto table =
      ObjectTable<RandomFaults>("random", "Faults drawn from the seed: kind, time, place and length.")
          .optional("from", &RandomFaults::from, "The earliest.")
          .required("until", &RandomFaults::until, "The latest begins before.")
          .optional("count_min", &RandomFaults::count_min, "At least so many.", Range{0, 1000})
          .optional("count_max", &RandomFaults::count_max, "At most so many.", Range{0, 1000})
          .optional("kinds", &RandomFaults::kinds,
                    "The kinds to draw from; `cut`, `flap`, `kill` and `crash` by default. `restore_state` hits one "
                    "host per run.")
          .optional("outage_max", &RandomFaults::outage_max,
                    "A link is back, an agent or a machine restarted, memory free again within this time.");
  return table;
}

DWCP_TABLE(RebootFault);
DWCP_TABLE(RestoreFault);
DWCP_TABLE(AddressFault);
DWCP_TABLE(ExpireFault);
DWCP_TABLE(FenceFault);
DWCP_TABLE(QemuCrashFault);
DWCP_TABLE(VirshFault);

DWCP_TABLE(Fault) {
  static const auto table =
      ObjectTable<Fault>("fault", "Something that breaks.")
          .optional("at", &Fault::at, "When, from the beginning; needed by all but `random` and `rare`.", OrTimeOfDay{})
          .one_of(
              &Fault::what, Case<CutFault>{"cut", "A link carries nothing."},
              Case<FlapFault>{"flap", "A link goes down and up."},
              Case<LinkChange>{"change", "A link gets other properties."},
              Case<PartitionFault>{"partition", "Some hosts and switches are cut off from all others."},
              Case<KillFault>{"kill", "An agent's process ends; what it wrote stays, synced or not."},
              Case<CrashFault>{
                  "crash", "A machine's agent and storage lose what was not synced; the modelled guests outlive it."},
              Case<StorageFault>{"storage", "Storage runs full, slows down, or tears."},
              Case<RdmaFault>{"rdma_down", "An RDMA adapter fails."}, Case<ClockFault>{"clock", "A clock is wrong."},
              Case<MemoryFault>{"memory", "A host is short of memory."},
              Case<ByzantineFault>{"byzantine", "A host lies to the others."},
              Case<RareFault>{"rare", "Rare paths of the engine are taken, drawn from the seed."},
              Case<RandomFaults>{"random", "Any of cuts, flaps, kills, crashes and short memory, drawn from the seed."},
              Case<PowerFault>{
                  "power",
                  "A machine's power fails: its agent, what was not synced, and the memory of its guests are gone. "
                  "Those that ran there restart when it is back; protected ones are left to the agents."},
              Case<HypervisorFault>{"hypervisor", "A hypervisor answers late, or not at all."},
              Case<DestroyFault>{"destroy", "Somebody ends a guest."},
              Case<LoseFault>{"lose", "Hosts fail permanently, and an operator confirms it."},
              Case<RebootFault>{"reboot", "An orderly reboot."},
              Case<RestoreFault>{"restore_state", "A state directory is restored from a backup."},
              Case<AddressFault>{"readdress", "An agent's address changes."},
              Case<ExpireFault>{"expire", "A host's certificate expires."},
              Case<FenceFault>{"fence_down", "A fence device fails."},
              Case<QemuCrashFault>{"qemu_crash", "A guest's QEMU crashes."},
              Case<VirshFault>{"virsh", "An operator uses `virsh` without telling the agents."});
  return table;
}

}  // namespace dwcp::config
