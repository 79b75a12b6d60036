#include "scenarios/runner/fault_plan.hpp"

#include <algorithm>
#include <set>

#include "engine/archive/url.hpp"
#include "engine/base/random.hpp"
#include "scenarios/format/expand.hpp"
#include "scenarios/format/operations.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration outage_min = std::chrono::milliseconds(1);
// Memory that is left, when a seed draws it: none, or 64 KiB to 256 MiB, each power of two as often as another.
constexpr Bytes short_memory_least = KiB(64);
constexpr std::uint64_t short_memory_steps = 13;
constexpr Duration late_least = std::chrono::milliseconds(10), late_most = std::chrono::milliseconds(500);

std::vector<std::size_t> links_named(const Topology& topology, const std::string& name) {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < topology.links.size(); ++i)
    if (selects_link(name, topology.links[i])) found.push_back(i);
  return found;
}

// Those with one end on that side.
std::vector<std::size_t> links_out_of(const Topology& topology, const std::vector<std::string>& nodes) {
  std::set<std::string> side;
  for (const std::string& pattern : nodes)
    for (std::string& node : nodes_matching(topology, pattern)) side.insert(std::move(node));
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < topology.links.size(); ++i) {
    const auto& between = topology.links[i].between;
    if (side.contains(between.front()) != side.contains(between.back())) found.push_back(i);
  }
  return found;
}

// Draws what a seed means by random faults.
class Draw {
 public:
  Draw(const Scenario& scenario, std::uint64_t seed) : scenario_(scenario), random_(seed, "scenario.faults") {}

  std::vector<Fault> operator()(const RandomFaults& faults) {
    std::vector<RandomKind> kinds = faults.kinds;
    if (kinds.empty()) kinds = {RandomKind::cut, RandomKind::flap, RandomKind::kill, RandomKind::crash};
    const auto count = faults.count_min + random_.below(faults.count_max - faults.count_min + 1);
    std::vector<Fault> drawn;
    for (std::uint64_t i = 0; i < count; ++i) {
      const RandomKind kind = any_of(kinds);
      const Duration at = random_.between(faults.from, faults.until);
      const Duration outage = random_.between(outage_min, std::max(outage_min, faults.outage_max));
      if (kind == RandomKind::kill || kind == RandomKind::crash || kind == RandomKind::power)
        drawn.push_back(end_of_process(kind, at, outage));
      else if (kind == RandomKind::memory)
        drawn.push_back(shortage(at, outage));
      else if (kind == RandomKind::hypervisor)
        drawn.push_back(bad_answers(at, outage));
      else if (kind == RandomKind::clock)
        drawn.push_back(clock_step(at, outage));
      else if (is_about_recovery_points(kind))
        add_recovery_point_fault(drawn, kind, at, outage);
      else if (kind != RandomKind::cut && kind != RandomKind::flap)
        drawn.push_back(operation(kind, at, outage));
      else if (!scenario_.topology.links.empty())
        drawn.push_back(outage_of_links(kind, at, outage));
    }
    return drawn;
  }

 private:
  template <class T>
  const T& any_of(const std::vector<T>& all) {
    return all[random_.below(all.size())];
  }

  std::string any_host() {
    std::vector<std::string> hosts;
    for (const auto& [name, host] : scenario_.topology.hosts) hosts.push_back(name);
    return any_of(hosts);
  }

  Fault end_of_process(RandomKind kind, Duration at, Duration outage) {
    const ProcessFault end{any_host(), outage};
    if (kind == RandomKind::power) return {at, PowerFault{end}};
    if (kind == RandomKind::crash) return {at, CrashFault{end}};
    return {at, KillFault{end}};
  }

  // A kind that does not apply to the drawn host becomes a restart of its agent.
  Fault operation(RandomKind kind, Duration at, Duration outage) {
    const std::string host = any_host();
    const std::string vm =
        std::next(scenario_.vms.begin(), static_cast<std::ptrdiff_t>(random_.below(scenario_.vms.size())))->first;
    if (kind == RandomKind::reboot) return {at, RebootFault{host, random_.between(outage_min, outage), outage}};
    if (kind == RandomKind::restore_state && restored_.empty()) restored_ = host;
    if (kind == RandomKind::restore_state)
      return {at, RestoreFault{restored_, random_.between(Duration(0), at), outage}};
    if (kind == RandomKind::readdress && is_discovered(scenario_, host)) return {at, AddressFault{host, outage}};
    if (kind == RandomKind::expire && scenario_.engine.security == Security::tls)
      return {at, ExpireFault{host, outage}};
    if (kind == RandomKind::fence_down) return {at, FenceFault{host, outage}};
    if (kind == RandomKind::full) return {at, StorageFault{host, {}, {}, {}, {}, false, outage}};
    if (kind == RandomKind::qemu_crash) return {at, QemuCrashFault{vm}};
    if (kind == RandomKind::incoming_crash) return {at, QemuCrashFault{vm, true}};
    if (kind == RandomKind::libvirt_restart) return {at, LibvirtRestartFault{host}};
    if (kind == RandomKind::io_error) return {at, IoErrorFault{vm, outage}};
    if (kind == RandomKind::guest_reboot) return {at, GuestRebootFault{vm}};
    if (kind == RandomKind::suspend) return {at, VirshFault{VirshCommand::suspend, vm, "", outage}};
    if (kind == RandomKind::edit) return {at, VirshFault{VirshCommand::edit, vm, "", {}}};
    if (kind != RandomKind::virsh) return {at, KillFault{{host, outage}}};
    if (random_.chance(0.5)) return {at, VirshFault{VirshCommand::migrate, vm, host, {}}};
    return {at, VirshFault{VirshCommand::shutdown, vm, "", outage}};
  }

  Fault clock_step(Duration at, Duration lasting) {
    const std::vector<Duration> steps{std::chrono::seconds(5), std::chrono::minutes(2), std::chrono::hours(3),
                                      std::chrono::days(30)};
    ClockFault step{any_host(), {}, {}, {}, lasting};
    const Duration size = any_of(steps);
    (random_.chance(0.5) ? step.ahead : step.behind) = size;
    return {at, step};
  }

  static bool is_about_recovery_points(RandomKind kind) {
    return kind == RandomKind::tamper || kind == RandomKind::wrong_read || kind == RandomKind::denied_delete ||
           kind == RandomKind::returning_writer;
  }

  // For one of the VMs that are replicated from the start.
  void add_recovery_point_fault(std::vector<Fault>& drawn, RandomKind kind, Duration at, Duration outage) {
    std::vector<std::string> replicated;
    for (const auto& [name, vm] : scenario_.vms)
      if (vm.replicate) replicated.push_back(name);
    if (replicated.empty()) return;
    const std::string name = any_of(replicated);
    const Vm& vm = scenario_.vms.at(name);
    const bool bucket = archive::is_url(vm.replicate->to);
    if (kind == RandomKind::returning_writer) {
      drawn.push_back({at, ReturningWriterFault{vm.host, outage}});
    } else if (kind == RandomKind::tamper) {
      const std::vector kinds{TamperKind::replace, TamperKind::cut, TamperKind::remove, TamperKind::change};
      drawn.push_back({at, TamperFault{name, any_of(kinds), bucket}});
    } else if (kind == RandomKind::wrong_read && !bucket) {
      drawn.push_back({at, TamperFault{name, TamperKind::misread}});
    } else {
      BucketFault fault{.lasting = outage};
      const std::vector shares{0.125, 0.5, 1.0};
      const Fraction share{any_of(shares)};
      (kind == RandomKind::wrong_read ? fault.wrong_reads : fault.denied_deletes) = share;
      fault.immutable = kind == RandomKind::denied_delete && random_.chance(0.5);
      drawn.push_back({at, fault});
    }
  }

  Fault bad_answers(Duration at, Duration lasting) {
    const std::string host = any_host();
    const Answers answers = random_.chance(0.5) ? Answers::late : Answers::never;
    const Duration delay = random_.between(late_least, late_most);
    return {at, HypervisorFault{host, answers, answers == Answers::late ? delay : HypervisorFault().by, lasting}};
  }

  Fault shortage(Duration at, Duration lasting) {
    const std::string host = any_host();
    const std::uint64_t step = random_.below(short_memory_steps + 1);
    return {at, MemoryFault{host, step == 0 ? Bytes(0) : Bytes(short_memory_least.value << (step - 1)), lasting}};
  }

  // One link, or all of them at once: a path that is left is another matter than none.
  Fault outage_of_links(RandomKind kind, Duration at, Duration outage) {
    const auto& links = scenario_.topology.links;
    std::string link = "all";
    if (links.size() > 1 && random_.chance(0.5)) link = any_of(links).name;
    if (kind == RandomKind::cut) return {at, CutFault{link, outage}};
    const auto times = static_cast<unsigned>(2 + random_.below(3));
    const Duration part = std::max(outage_min, outage / (2 * times));
    return {at, FlapFault{link, times, part, part}};
  }

  const Scenario& scenario_;
  Random random_;
  std::string restored_;  // one host per run: a majority that loses its log needs an operator's `recover`
};

class Planner {
 public:
  explicit Planner(const Topology& topology) : topology_(topology) {}

  void add(const Fault& fault) {
    const Duration at = fault.at.value_or(Duration::zero());
    std::visit([&](const auto& what) { plan(at, what); }, fault.what);
  }

  std::vector<FaultAction> take() {
    std::stable_sort(actions_.begin(), actions_.end(),
                     [](const FaultAction& a, const FaultAction& b) { return a.at < b.at; });
    return std::move(actions_);
  }

 private:
  template <class Action>
  void act(Duration at, Action action) {
    actions_.push_back({at, std::move(action)});
  }

  void cut(Duration at, const std::vector<std::size_t>& links, std::optional<Duration> lasting,
           LinkDirection direction = LinkDirection::both) {
    for (const std::size_t link : links) {
      act(at, CutLink{link, direction});
      if (lasting) act(at + *lasting, RestoreLink{link, direction});
    }
  }

  void plan(Duration at, const CutFault& fault) {
    cut(at, links_named(topology_, fault.link), fault.lasting, fault.direction);
  }
  void plan(Duration at, const PartitionFault& fault) { cut(at, links_out_of(topology_, fault.nodes), fault.lasting); }
  void plan(Duration at, const FlapFault& fault) {
    for (unsigned i = 0; i < fault.times; ++i)
      cut(at + (fault.down + fault.up) * i, links_named(topology_, fault.link), fault.down);
  }

  void plan(Duration at, const LinkChange& change) {
    for (const std::size_t link : links_named(topology_, change.link)) {
      act(at, ChangeLink{link, change});
      if (change.lasting) act(at + *change.lasting, ChangeLink{link, undone(change, topology_.links[link]), true});
    }
  }

  // What the change touches, as the topology has it.
  static LinkChange undone(const LinkChange& change, const Link& link) {
    LinkChange back;
    back.link = change.link;
    back.direction = change.direction;
    if (change.rate) back.rate = RateOrShare{link.rate};
    if (change.delay) back.delay = link.delay;
    if (change.delay || change.jitter) back.jitter = link.jitter;  // a shorter delay has cut it
    if (change.loss || change.loss_burst) {
      back.loss = link.loss;
      back.loss_burst = link.loss_burst;
    }
    if (change.duplicate) back.duplicate = link.duplicate;
    if (change.reorder) back.reorder = link.reorder;
    if (change.corrupt) back.corrupt = link.corrupt;
    return back;
  }

  // `end`, and later the start.
  template <class End>
  void restart(Duration at, const ProcessFault& fault, End end) {
    act(at, std::move(end));
    if (fault.restart_after) act(at + *fault.restart_after, StartProcess{fault.host});
  }
  void plan(Duration at, const KillFault& fault) { restart(at, fault, EndProcess{fault.host, false}); }
  void plan(Duration at, const CrashFault& fault) { restart(at, fault, EndProcess{fault.host, true}); }
  void plan(Duration at, const PowerFault& fault) { restart(at, fault, LosePower{fault.host}); }

  void plan(Duration at, const HypervisorFault& fault) {
    const bool never = fault.answers == Answers::never;
    act(at, SetAnswers{fault.host, never ? Duration(0) : fault.by, never});
    if (!fault.lasting) return;
    if (never)
      act(at + *fault.lasting, RestartHypervisor{fault.host});
    else
      act(at + *fault.lasting, SetAnswers{fault.host});
  }

  void plan(Duration at, const ClockFault& fault) {
    SetClock set{fault.host, {}, {}};
    if (fault.ahead) set.date_offset = *fault.ahead;
    if (fault.behind) set.date_offset = -*fault.behind;
    set.drift_ppm = fault.drift_ppm;
    act(at, set);
    if (!fault.lasting) return;
    if (set.date_offset) set.date_offset = Duration(0);
    if (set.drift_ppm) set.drift_ppm = 0;
    act(at + *fault.lasting, set);
  }

  void plan(Duration at, const MemoryFault& fault) {
    act(at, SetMemory{fault.host, fault.left});
    if (fault.lasting) act(at + *fault.lasting, SetMemory{fault.host, {}});
  }

  void plan(Duration at, const ByzantineFault& fault) {
    act(at, SetHonesty{fault.host, fault.chance.value, fault.about});
    if (fault.lasting) act(at + *fault.lasting, SetHonesty{fault.host, 0, {}});
  }

  void plan(Duration at, const RdmaFault& fault) {
    act(at, SwitchRdma{fault.host, false});
    if (fault.lasting) act(at + *fault.lasting, SwitchRdma{fault.host, true});
  }

  void plan(Duration at, const StorageFault& fault) {
    act(at, ChangeStorage{fault.host, fault});
    if (fault.full_for) act(at + *fault.full_for, HostStep{fault.host, HostStep::Kind::free_images});
  }
  void plan(Duration at, const DestroyFault& fault) { act(at, DestroyGuest{fault.vm}); }
  void plan(Duration at, const LoseFault& fault) {
    for (const std::string& name : lost_hosts(topology_, fault)) {
      act(at, LoseHost{name});
      if (fault.confirm) act(at + fault.confirmed_after, ConfirmLoss{name});
    }
  }
  void plan(Duration at, const RebootFault& fault) {
    constexpr Duration stop_timeout = std::chrono::seconds(10);
    const Duration stop = at + fault.shutdown;
    act(at, HostStep{fault.host, HostStep::Kind::shut_down_guests});
    act(stop, HostStep{fault.host, HostStep::Kind::stop_agent});
    act(stop + std::min(stop_timeout, fault.restart_after / 2), LosePower{fault.host});
    act(stop + fault.restart_after, StartProcess{fault.host});
  }
  void plan(Duration at, const RestoreFault& fault) {
    act(at - fault.age, HostStep{fault.host, HostStep::Kind::back_up_state});
    restart(at, {fault.host, fault.restart_after}, HostStep{fault.host, HostStep::Kind::restore_state, at - fault.age});
  }
  void plan(Duration at, const AddressFault& fault) {
    restart(at, {fault.host, fault.restart_after}, HostStep{fault.host, HostStep::Kind::change_address});
  }
  void plan(Duration at, const ExpireFault& fault) {
    constexpr Duration reload_time = std::chrono::seconds(12);  // an agent loads only a certificate that is still valid
    act(at - std::min(at, reload_time), InstallCertificate{fault.host, at});
    if (fault.lasting) act(at + *fault.lasting, InstallCertificate{fault.host, {}});
  }
  void plan(Duration at, const FenceFault& fault) {
    act(at, HostStep{fault.host, HostStep::Kind::fail_fence});
    if (fault.lasting) act(at + *fault.lasting, HostStep{fault.host, HostStep::Kind::repair_fence});
  }
  void plan(Duration at, const QemuCrashFault& fault) { act(at, fault); }
  void plan(Duration at, const LibvirtRestartFault& fault) { act(at, RestartHypervisor{fault.host}); }
  void plan(Duration at, const GuestRebootFault& fault) { act(at, fault); }
  void plan(Duration at, const IoErrorFault& fault) {
    act(at, fault);
    if (fault.lasting) act(at + *fault.lasting, VirshFault{VirshCommand::resume, fault.vm, "", {}});
  }
  void plan(Duration at, const BucketFault& fault) { act(at, fault); }
  void plan(Duration at, const TamperFault& fault) { act(at, fault); }
  void plan(Duration at, const ReturningWriterFault& fault) {
    act(at, IsolateWriter{fault.host});
    act(at, BucketFault{.errors = Fraction{1}, .lasting = fault.lasting, .host = fault.host});
    cut(at, links_out_of(topology_, {fault.host}), fault.lasting + fault.rejoin_after);
  }
  void plan(Duration at, const VirshFault& fault) {
    act(at, fault);
    if (fault.lasting)
      act(at + *fault.lasting,
          VirshFault{
              fault.command == VirshCommand::suspend ? VirshCommand::resume : VirshCommand::start, fault.vm, "", {}});
  }
  void plan(Duration, const RareFault&) {}     // all the time: it has no action
  void plan(Duration, const RandomFaults&) {}  // others have been drawn in its place

  const Topology& topology_;
  std::vector<FaultAction> actions_;
};

}  // namespace

std::vector<std::vector<Fault>> explicit_faults(const Scenario& scenario, std::uint64_t seed) {
  Draw draw(scenario, seed);
  std::vector<std::vector<Fault>> all;
  for (const Fault& fault : scenario.faults) {
    const auto* random = fault.as<RandomFaults>();
    all.push_back(random ? draw(*random) : std::vector<Fault>{fault});
  }
  return all;
}

std::vector<FaultAction> plan_faults(const Scenario& scenario, std::uint64_t seed) {
  Planner planner(scenario.topology);
  for (const auto& faults : explicit_faults(scenario, seed))
    for (const Fault& fault : faults) planner.add(fault);
  return planner.take();
}

std::string describe(const FaultAction& fault, const Topology& topology) {
  struct Visitor {
    const Topology& topology;
    std::string operator()(const CutLink& a) const { return "cut link " + topology.links[a.link].name; }
    std::string operator()(const RestoreLink& a) const { return "restore link " + topology.links[a.link].name; }
    std::string operator()(const ChangeLink& a) const {
      return (a.back ? "change back link " : "change link ") + topology.links[a.link].name;
    }
    std::string operator()(const EndProcess& a) const { return (a.crash ? "crash " : "kill the agent of ") + a.host; }
    std::string operator()(const StartProcess& a) const { return "start the agent of " + a.host; }
    std::string operator()(const SwitchRdma& a) const {
      return (a.on ? "restore the RDMA adapter of " : "fail the RDMA adapter of ") + a.host;
    }
    std::string operator()(const LosePower& a) const { return "cut the power of " + a.host; }
    std::string operator()(const SetAnswers& a) const {
      return "the hypervisor of " + a.host +
             (a.never                ? " does not answer"
              : a.late > Duration(0) ? " answers late"
                                     : " answers at once");
    }
    std::string operator()(const RestartHypervisor& a) const { return "restart the hypervisor of " + a.host; }
    std::string operator()(const DestroyGuest& a) const { return "destroy guest " + a.vm; }
    std::string operator()(const LoseHost& a) const { return "lose " + a.host + " for good"; }
    std::string operator()(const ConfirmLoss& a) const { return "confirm that " + a.host + " is lost"; }
    std::string operator()(const HostStep& a) const {
      constexpr std::array steps{"shut down the guests",    "stop the agent",        "back up the state",
                                 "restore the state",       "change the address",    "fail the fence device",
                                 "repair the fence device", "free the image storage"};
      return steps.at(static_cast<std::size_t>(a.kind)) + (" of " + a.host);
    }
    std::string operator()(const InstallCertificate& a) const {
      return (a.expires ? "install an expiring certificate on " : "install a certificate on ") + a.host;
    }
    std::string operator()(const QemuCrashFault& a) const {
      return (a.incoming ? "crash the incoming QEMU of " : "crash the QEMU of ") + a.vm;
    }
    std::string operator()(const IoErrorFault& a) const { return "pause " + a.vm + " on an I/O error"; }
    std::string operator()(const GuestRebootFault& a) const { return "reboot guest " + a.vm; }
    std::string operator()(const BucketFault&) const { return "fail requests to buckets"; }
    std::string operator()(const TamperFault& a) const {
      return std::string(word_of(a.how)) + (a.bucket ? " an object of " : " the replica of ") + a.vm;
    }
    std::string operator()(const IsolateWriter& a) const { return "isolate " + a.host; }
    std::string operator()(const VirshFault& a) const {
      return "virsh " + std::string(word_of(a.command)) + " " + a.vm + (a.host.empty() ? "" : " " + a.host);
    }
    std::string operator()(const SetClock& a) const { return "set the clock of " + a.host; }
    std::string operator()(const SetMemory& a) const {
      return a.left ? "leave " + to_string(*a.left) + " of memory to the agent of " + a.host
                    : "give memory back to the agent of " + a.host;
    }
    std::string operator()(const SetHonesty& a) const { return a.host + (a.chance > 0 ? " lies" : " is honest again"); }
    std::string operator()(const ChangeStorage& a) const { return "change the storage of " + a.host; }
  };
  return std::visit(Visitor{topology}, fault.action);
}

}  // namespace dwcp::scenarios
