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
  static const auto table =
      ObjectTable<CutFault>("cut", "A link outage.")
          .required("link", &CutFault::link, "The link's name, a pattern such as `uplink-*`, or `all`.",
                    StandsFor{a_link})
          .optional("for", &CutFault::lasting, "The duration; until the end by default.")
          .optional("direction", &CutFault::direction,
                    "`forward`: only traffic from the first endpoint to the second; `backward`: only the reverse.")
          .shorthand("link");
  return table;
}

DWCP_TABLE(PartitionFault) {
  static const auto table =
      ObjectTable<PartitionFault>("partition",
                                  "A network partition: isolates a set of hosts and switches from all others.")
          .required("nodes", &PartitionFault::nodes,
                    "One side of the partition, as names or patterns. Links within each side stay up.", AtLeast{1},
                    StandsFor{a_node})
          .optional("for", &PartitionFault::lasting, "The duration; until the end by default.")
          .shorthand("nodes");
  return table;
}

DWCP_TABLE(FlapFault) {
  static const auto table = ObjectTable<FlapFault>("flap", "A link that repeatedly goes down and up.")
                                .required("link", &FlapFault::link,
                                          "The link's name, a pattern such as `uplink-*`, or `all`.", StandsFor{a_link})
                                .optional("times", &FlapFault::times, "Number of outages.", Range{1, 1000})
                                .optional("down", &FlapFault::down, "Duration of each outage.")
                                .optional("up", &FlapFault::up, "Time between outages.")
                                .shorthand("link");
  return table;
}

DWCP_TABLE(LinkChange) {
  static const auto table =
      ObjectTable<LinkChange>("change", "A link whose properties change.")
          .required("link", &LinkChange::link, "The link's name, a pattern such as `uplink-*`, or `all`.",
                    StandsFor{a_link})
          .optional("rate", &LinkChange::rate, "The new rate, or a share of the topology's rate, such as `10%`.")
          .optional("delay", &LinkChange::delay, "The new delay, one way.")
          .optional("jitter", &LinkChange::jitter, "The new jitter.")
          .optional("loss", &LinkChange::loss, "The new share of packets lost.")
          .optional("loss_burst", &LinkChange::loss_burst, "The new mean number of packets lost in a row.",
                    Range{1, 10000})
          .optional("duplicate", &LinkChange::duplicate, "The new share of duplicated packets.")
          .optional("reorder", &LinkChange::reorder, "The new share of reordered packets.")
          .optional("corrupt", &LinkChange::corrupt, "The new share of corrupted segments.")
          .optional("direction", &LinkChange::direction, "The affected direction, as in `cut`.")
          .optional("for", &LinkChange::lasting,
                    "Time until the changed properties revert to the topology's values; never by default.");
  return table;
}

namespace {

// Of an agent, or of its machine.
template <class T>
ObjectTable<T> process_fault() {
  return ObjectTable<T>("process fault", "An agent terminates abruptly; its guests keep running.")
      .required("host", &T::host, "The agent's host.", StandsFor{a_host})
      .optional("restart_after", &T::restart_after, "Time until the restart; never by default.")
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
      ObjectTable<HypervisorFault>(
          "hypervisor",
          "A slow or hung hypervisor. A slow one executes calls but responds late, so a guest is seen paused before "
          "the call returns. A hung one does not respond until it is restarted; pending calls then fail, whether "
          "executed or not, and migrations in progress end.")
          .required("host", &HypervisorFault::host, "Whose.", StandsFor{a_host})
          .optional("answers", &HypervisorFault::answers, "`late` or `never`.")
          .optional("by", &HypervisorFault::by, "With `late`: the maximum delay of each response.")
          .optional("for", &HypervisorFault::lasting,
                    "The duration; until the end by default. With `never`: the time until the hypervisor restarts.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(DestroyFault) {
  static const auto table =
      ObjectTable<DestroyFault>("destroy",
                                "Forcibly powers off a guest, wherever it runs and in any state. It need not be "
                                "running at the end, and may run on at most one host.")
          .required("vm", &DestroyFault::vm, "Which.", StandsFor{a_vm})
          .shorthand("vm");
  return table;
}

DWCP_TABLE(LoseFault) {
  static const auto table =
      ObjectTable<LoseFault>("lose",
                             "A host loses power permanently, and an operator confirms it as with `dwcp cluster lost`. "
                             "Its VMs with `protect` restart elsewhere; its other VMs are no longer checked.")
          .optional("host", &LoseFault::host, "The host, or a pattern that matches hosts.", StandsFor{some_hosts})
          .optional("site", &LoseFault::site, "Instead of `host`: all hosts of this site. Switches stay up.",
                    StandsFor{a_site})
          .optional("rack", &LoseFault::rack, "Instead of `host`: all hosts of this rack.")
          .optional("confirmed_after", &LoseFault::confirmed_after, "Time until the loss is confirmed.")
          .optional("confirm", &LoseFault::confirm, "`false`: nobody confirms the loss, so failover needs fencing.")
          .exactly_one_of({"host", "site", "rack"})
          .shorthand("host");
  return table;
}

DWCP_TABLE(StorageFault) {
  static const auto table =
      ObjectTable<StorageFault>("storage", "A storage fault on a host: full disk, slow I/O or torn writes.")
          .required("host", &StorageFault::host, "Whose.", StandsFor{a_host})
          .optional("capacity", &StorageFault::capacity, "The new storage capacity.")
          .optional("access", &StorageFault::access, "The new latency of each read and write, excluding transfer time.")
          .optional("sync", &StorageFault::sync, "The new sync latency.")
          .optional("rate", &StorageFault::rate, "The new transfer rate.")
          .optional("tear", &StorageFault::tear,
                    "From now on the last write that was not synced is torn when the machine crashes.")
          .optional("full_for", &StorageFault::full_for,
                    "Replicas and spools have no space for this time. The agent's state is not affected.")
          .optional("corrupt_cache", &StorageFault::corrupt_cache,
                    "Silently damages one in 16 blocks of the content cache.")
          .optional("corrupt_replica", &StorageFault::corrupt_replica,
                    "Silently damages the last block of each disk in this VM's replica.", StandsFor{a_vm});
  return table;
}

DWCP_TABLE(RdmaFault) {
  static const auto table = ObjectTable<RdmaFault>("rdma_down", "An RDMA adapter fails; TCP on its host keeps working.")
                                .required("host", &RdmaFault::host, "A host with `rdma`.", StandsFor{a_host})
                                .optional("for", &RdmaFault::lasting, "The duration; until the end by default.")
                                .shorthand("host");
  return table;
}

DWCP_TABLE(ClockFault) {
  static const auto table =
      ObjectTable<ClockFault>("clock", "Clock skew or drift that affects all processes of a host.")
          .required("host", &ClockFault::host, "Whose.", StandsFor{a_host})
          .optional("ahead", &ClockFault::ahead, "Offset into the future.")
          .optional("behind", &ClockFault::behind, "Offset into the past.")
          .optional("drift_ppm", &ClockFault::drift_ppm, "Microseconds gained per second; negative for a slow clock.",
                    Range{-100'000, 100'000})
          .optional("for", &ClockFault::lasting, "The duration; until the end by default.");
  return table;
}

DWCP_TABLE(MemoryFault) {
  static const auto table =
      ObjectTable<MemoryFault>("memory",
                               "Memory pressure on a host: the agent's budgeted memory cannot grow, and new migrations "
                               "get smaller caches. The only effect is slower migration.")
          .required("host", &MemoryFault::host, "Which.", StandsFor{a_host})
          .optional("left", &MemoryFault::left,
                    "Memory still available to the agent. Other processes take any memory that it frees.")
          .optional("for", &MemoryFault::lasting, "The duration; until the end by default.");
  return table;
}

DWCP_TABLE(ByzantineFault) {
  static const auto table =
      ObjectTable<ByzantineFault>(
          "byzantine",
          "A Byzantine host: its agent's messages are altered, dropped, replayed or sent early. The seed determines "
          "which, how often and how. Guests that were on such a host are not checked; the result lists them.")
          .required("host", &ByzantineFault::host, "Which.", StandsFor{a_host})
          .optional("chance", &ByzantineFault::chance, "Maximum probability of tampering with each message.")
          .optional("about", &ByzantineFault::about,
                    "`message`: messages between agents; `control`: session control data; `chunk`: guest memory and "
                    "state; `vote`: messages and signatures in BFT consensus, including conflicting proposals; `load`: "
                    "its free capacity for failover; `paths`: its distance to other hosts. All by default.")
          .optional("for", &ByzantineFault::lasting, "The duration; until the end by default.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(RareFault) {
  static const auto table =
      ObjectTable<RareFault>("rare",
                             "Triggers rare code paths in the engine, such as a failed stream or a late message. The "
                             "seed determines which and how often.")
          .optional("chance", &RareFault::chance, "Maximum probability each time an injection point is reached.")
          .optional("points", &RareFault::points,
                    "The injection points to enable; all by default (listed in docs/explore.md).")
          .shorthand("chance");
  return table;
}

DWCP_TABLE(RandomFaults) {
  static const auto table =
      ObjectTable<RandomFaults>("random", "Random faults. The seed determines kind, time, target and duration.")
          .optional("from", &RandomFaults::from, "The earliest start time.")
          .required("until", &RandomFaults::until, "All faults start before this time.")
          .optional("count_min", &RandomFaults::count_min, "Minimum number of faults.", Range{0, 1000})
          .optional("count_max", &RandomFaults::count_max, "Maximum number of faults.", Range{0, 1000})
          .optional(
              "kinds", &RandomFaults::kinds,
              "The kinds to draw from; `cut`, `flap`, `kill` and `crash` by default. `restore_state` hits one "
              "host per run. `full` is `storage` with `full_for`. `clock` steps a clock by up to 30 days, and back. "
              "`wrong_read` and `denied_delete` are `buckets` faults; for a VM with a replica, `wrong_read` is "
              "`tamper` with `misread`. `returning_writer` hits the first host of a replicated VM. "
              "`suspend` and `edit` are `virsh` commands, and `incoming_crash` is `qemu_crash` with `incoming`.")
          .optional("outage_max", &RandomFaults::outage_max,
                    "Maximum time until a link is restored, an agent or machine restarts, or memory pressure ends.");
  return table;
}

DWCP_TABLE(RebootFault);
DWCP_TABLE(RestoreFault);
DWCP_TABLE(AddressFault);
DWCP_TABLE(ExpireFault);
DWCP_TABLE(FenceFault);
DWCP_TABLE(BucketFault);
DWCP_TABLE(TamperFault);
DWCP_TABLE(ReturningWriterFault);
DWCP_TABLE(QemuCrashFault);
DWCP_TABLE(VirshFault);
DWCP_TABLE(LibvirtRestartFault);
DWCP_TABLE(IoErrorFault);
DWCP_TABLE(GuestRebootFault);

DWCP_TABLE(Fault) {
  static const auto table =
      ObjectTable<Fault>("fault", "An injected fault.")
          .optional("at", &Fault::at, "Time from the start of the run. Required except for `random` and `rare`.",
                    OrTimeOfDay{})
          .one_of(
              &Fault::what, Case<CutFault>{"cut", "A link goes down."},
              Case<FlapFault>{"flap", "A link goes down and up."},
              Case<LinkChange>{"change", "A link's properties change."},
              Case<PartitionFault>{"partition", "Some hosts and switches are cut off from all others."},
              Case<KillFault>{"kill", "An agent is killed; its writes survive, synced or not."},
              Case<CrashFault>{"crash",
                               "A machine's agent crashes and unsynced writes are lost; the modelled guests survive."},
              Case<StorageFault>{"storage", "Storage fills up, slows down or tears writes."},
              Case<RdmaFault>{"rdma_down", "An RDMA adapter fails."}, Case<ClockFault>{"clock", "A clock is wrong."},
              Case<MemoryFault>{"memory", "A host is short of memory."},
              Case<ByzantineFault>{"byzantine", "A host shows Byzantine behaviour."},
              Case<RareFault>{"rare", "Triggers rare code paths, chosen by the seed."},
              Case<RandomFaults>{"random",
                                 "Random cuts, flaps, kills, crashes and memory pressure, chosen by the seed."},
              Case<PowerFault>{"power",
                               "A machine loses power, and with it its agent, unsynced writes and guest memory. "
                               "Its guests restart when power returns; the agents handle protected guests."},
              Case<HypervisorFault>{"hypervisor", "A hypervisor answers late, or not at all."},
              Case<DestroyFault>{"destroy", "A guest is forcibly powered off."},
              Case<LoseFault>{"lose", "Hosts fail permanently, and an operator confirms it."},
              Case<RebootFault>{"reboot", "An orderly reboot."},
              Case<RestoreFault>{"restore_state", "A state directory is restored from a backup."},
              Case<AddressFault>{"readdress", "An agent's address changes."},
              Case<ExpireFault>{"expire", "A host's certificate expires."},
              Case<FenceFault>{"fence_down", "A fence device fails."},
              Case<QemuCrashFault>{"qemu_crash", "A guest's QEMU crashes."},
              Case<VirshFault>{"virsh", "An operator uses `virsh` without telling the agents."},
              Case<BucketFault>{"buckets", "Requests to object storage fail."},
              Case<TamperFault>{"tamper", "Somebody damages a replica's images, or an object in a bucket."},
              Case<ReturningWriterFault>{"returning_writer", "A host that seemed lost writes to its buckets again."},
              Case<LibvirtRestartFault>{"libvirt_restart", "A host's libvirtd restarts."},
              Case<IoErrorFault>{"io_error", "QEMU pauses a guest on an I/O error."},
              Case<GuestRebootFault>{"guest_reboot", "A guest reboots."});
  return table;
}

}  // namespace dwcp::config
