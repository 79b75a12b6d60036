// Whether a scenario's world can be.
#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "engine/itp/rule_words.hpp"
#include "scenarios/format/expand.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/format/metrics.hpp"
#include "scenarios/format/parties.hpp"
#include "scenarios/format/paths.hpp"
#include "scenarios/format/replicated_vms.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Bytes mtu_min{576}, mtu_max{65000};
constexpr const char* needs_packets =
    "duplicate, reorder and corrupt require packet simulation: remove them, or set fidelity: packet";
constexpr Duration churn_every_min = std::chrono::milliseconds(1);
constexpr std::int64_t churn_moves_max = 1'000'000;
constexpr Bytes disk_size_max{std::uint64_t{1} << 46};
constexpr std::size_t disks_max = 64;
constexpr std::size_t hosts_max = 10'000;

class Check {
 public:
  Check(const Scenario& scenario, const Document& document) : scenario_(scenario), document_(document) {}

  std::vector<Problem> run() {
    sizes();
    hosts();
    engine();
    cluster();
    sample();
    switches();
    links();
    vms();
    events();
    traffic();
    faults();
    expectations();
    return std::move(problems_);
  }

 private:
  void problem(const std::string& pointer, const std::string& text) {
    problems_.push_back({document_.position(pointer), text});
  }

  void sizes() {
    const Topology& t = scenario_.topology;
    if (t.mtu < mtu_min || t.mtu > mtu_max)
      problem("/topology/mtu", "the MTU must be from " + std::to_string(mtu_min.value) + " B to " +
                                   std::to_string(mtu_max.value) + " B, got " + std::to_string(t.mtu.value) + " B");
    if (t.fabric && std::size_t{t.fabric->racks} * t.fabric->hosts > fabric_hosts_max)
      problem("/topology/fabric", "a fabric of more than " + std::to_string(fabric_hosts_max) + " hosts");
    else if (t.hosts.empty())
      problem("/topology", "there is no host; add 'hosts' or 'fabric'");
    if (t.fabric && t.fabric->rate.value == 0) problem("/topology/fabric/rate", "the port rate must be above 0bit/s");
    if (scenario_.versus != Versus::none && scenario_.world != WorldKind::sim)
      problem("/versus", "QEMU is simulated, which needs 'world: sim'");
    if (scenario_.versus != Versus::none && !scenario_.faults.empty())
      problem("/versus", "the model of QEMU has no faults; compare without them, with --set 'faults=[]'");
    if (t.hosts.size() > hosts_max) problem("/topology/hosts", "more than " + std::to_string(hosts_max) + " hosts");
  }

  void cluster() {
    if (!scenario_.cluster) return;
    if (scenario_.cluster->voters % 2 == 0)
      problem("/cluster/voters", std::to_string(scenario_.cluster->voters) + " voters tolerate no more failures than " +
                                     std::to_string(scenario_.cluster->voters - 1) + "; expected 1, 3, 5 or 7");
    for (std::size_t i = 0; i < scenario_.cluster->rules.size(); ++i) {
      try {
        itp::parse_rule(scenario_.cluster->rules[i]);
      } catch (const Error& error) {
        problem("/cluster/rules/" + std::to_string(i), error.detail());
      }
    }
    const auto& domains = scenario_.cluster->domains;
    for (const auto& [domain, hosts] : scenario_.cluster->groups) {
      if (domains.size() < 2 || !domains.contains(domain))
        problem("/cluster/groups/" + escape_step(domain),
                "there is no domain '" + domain + "', or 'domains' has fewer than two entries");
      for (const std::string& host : hosts)
        if (!scenario_.topology.hosts.contains(host))
          problem("/cluster/groups/" + escape_step(domain), "there is no host '" + host + "'");
    }
    for (const auto& [domain, hosts] : domains)
      for (const std::string& host : hosts)
        if (!scenario_.topology.hosts.contains(host))
          problem("/cluster/domains/" + escape_step(domain), "there is no host '" + host + "'");
    if (domains.size() < 2) return;
    if (const auto voters = check_parties(*scenario_.cluster); !voters)
      problem("/cluster/domains", voters.error().detail);
  }

  void hosts() {
    if (scenario_.fidelity == Fidelity::packet) return;
    for (std::size_t i = 0; i < scenario_.topology.links.size(); ++i) {
      const Link& link = scenario_.topology.links[i];
      if (link.duplicate.value + link.reorder.value + link.corrupt.value > 0)
        problem("/topology/links/" + std::to_string(link.entry.value_or(i)), needs_packets);
    }
    for (const auto& [name, host] : scenario_.topology.hosts)
      if (host.rdma)
        problem("/topology/hosts/" + escape_step(name) + "/rdma",
                "host '" + name +
                    "' has rdma: true, which fidelity: flow does not support; remove it, or set fidelity: packet");
  }

  bool is_node(const std::string& name) const {
    const Topology& topology = scenario_.topology;
    return topology.hosts.contains(name) || std::ranges::find(topology.switches, name) != topology.switches.end();
  }

  void switches() {
    const auto& names = scenario_.topology.switches;
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string at = "/topology/switches/" + std::to_string(i);
      if (scenario_.topology.hosts.contains(names[i])) problem(at, "a host is named '" + names[i] + "' too");
      if (std::find(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(i), names[i]) !=
          names.begin() + static_cast<std::ptrdiff_t>(i))
        problem(at, "two switches are named '" + names[i] + "'");
    }
  }

  void engine() {
    if (const Bytes chunk = scenario_.engine.session.chunk_max; chunk < migration::chunk_least)
      problem("/engine/chunk", "chunks of " + to_string(chunk) + " are too small for page batches; expected at least " +
                                   to_string(migration::chunk_least));
  }

  void sample() {
    if (scenario_.one_page_in > 1 && scenario_.fidelity == Fidelity::packet)
      problem("/one_page_in", "page sampling needs fidelity: flow; packet simulation sends every page");
  }

  void links() {
    const auto& links = scenario_.topology.links;
    std::set<std::string> names;
    for (std::size_t i = 0; i < links.size(); ++i) {
      const std::string at = "/topology/links/" + std::to_string(links[i].entry.value_or(i));
      const Link& link = links[i];
      if (link.between.size() != 2)
        problem(at + "/between", "a link joins exactly 2 machines, got " + std::to_string(link.between.size()));
      const auto ends = nodes_matching(scenario_.topology, link.between.front());
      if (ends.size() == 1 && ends == nodes_matching(scenario_.topology, link.between.back()))
        problem(at + "/between", "a link joins two different machines, got '" + ends.front() + "' twice");
      if (link.rate.value == 0) problem(at + "/rate", "the link rate must be above 0bit/s");
      if (link.jitter > link.delay)
        problem(at + "/jitter",
                "jitter of " + to_string(link.jitter) + " exceeds the delay of " + to_string(link.delay));
      if (is_node(link.name))
        problem(at + "/name", "a host or switch is named '" + link.name + "' too; rename the link");
      if (link.name == "all") problem(at + "/name", "'all' is reserved for all links; choose another name");
      if (!names.insert(link.name).second) problem(at + "/name", "two links are named '" + link.name + "'");
    }
  }

  void vms() {
    std::map<std::string, Bytes> placed;
    std::map<std::pair<std::string, std::string>, std::string> named;  // by host and name
    for (const auto& [name, vm] : scenario_.vms) {
      const std::string at = "/vms/" + escape_step(vm.entry);
      if (vm.memory < page_size)
        problem(at + "/memory", "VM memory is a multiple of 4 KiB and must be at least that, got " +
                                    std::to_string(vm.memory.value) + " B");
      if (vm.memory > vm_memory_max)
        problem(at + "/memory", "VM memory is at most " + to_string(vm_memory_max) + ", got " + to_string(vm.memory));
      const double sum =
          vm.content.zero.value + vm.content.repetitive.value + vm.content.low_entropy.value + vm.content.random.value;
      if (std::abs(sum - 1) > 1e-6)
        problem(at + "/content", "the shares sum to " + to_string(Fraction{sum}) + " instead of 100%");
      if (const auto& mix = vm.dirty.writes) {
        const double all = mix->text.value + mix->counters.value + mix->random.value + mix->freed.value;
        if (std::abs(all - 1) > 1e-6)
          problem(at + "/dirty/writes", "the shares sum to " + to_string(Fraction{all}) + " instead of 100%");
      }
      disks(at + "/disks", vm);
      protection(at + "/protect", vm);
      const std::string called = vm.name.value_or(name);
      if (called.empty()) problem(at + "/name", "the name is empty; set one or remove the key");
      if (const auto [first, alone] = named.emplace(std::pair(vm.host, called), name); !alone)
        problem(at + "/name", "VM '" + name + "' and VM '" + first->second + "' are both named '" + called +
                                  "' on host '" + vm.host + "'; place one of them on another host");
      const bool traced = vm.dirty.pattern == DirtyPattern::trace;
      if (vm.dirty.pattern != DirtyPattern::none && !traced && vm.dirty.rate.value == 0)
        problem(at + "/dirty", "a pattern needs a rate such as 50MB/s");
      if (traced != vm.dirty.trace.has_value())
        problem(at + "/dirty", "'pattern: trace' and 'trace: FILE' must be used together");
      const auto host = scenario_.topology.hosts.find(vm.host);
      if (host == scenario_.topology.hosts.end()) continue;
      placed[vm.host] += vm.memory;
      if (placed[vm.host] > host->second.memory)
        problem(at + "/memory", "VM '" + name + "' does not fit: the VMs on host '" + vm.host + "' take " +
                                    to_string(placed[vm.host]) + " of its " + to_string(host->second.memory));
    }
  }

  void protection(const std::string& at, const Vm& vm) {
    if (!vm.protect) return;
    if (!scenario_.cluster) problem(at, "failover needs a cluster; add 'cluster: {}'");
    for (const auto& [name, disk] : vm.disks)
      if (!disk.shared)
        problem(at, "disk '" + name + "' is local, so no other host can restart the VM; set 'shared: true'");
  }

  void disks(const std::string& at, const Vm& vm) {
    for (const auto& [name, disk] : vm.disks) {
      const std::string place = at + "/" + escape_step(name);
      if (disk.size.value == 0 || disk.size > disk_size_max)
        problem(place + "/size", "disk size must be above 0 B and at most " + to_string(disk_size_max) + ", got " +
                                     std::to_string(disk.size.value) + " B");
      if (name.find_first_of(" =") != std::string::npos || name.empty())
        problem(place, "a disk name must not contain spaces or '='; expected a name such as vda");
    }
    if (vm.disks.size() > disks_max) problem(at, "a VM has at most " + std::to_string(disks_max) + " disks");
  }

  // What is not there has been said (known_names.hpp).
  void look_at(const std::string& at, const Event&, const MigrateEvent& event) {
    moved_freely_ = moved_freely_ || event.to.empty();
    const auto vm = scenario_.vms.find(event.vm);
    const auto host = scenario_.topology.hosts.find(event.to);
    if (vm == scenario_.vms.end() || host == scenario_.topology.hosts.end()) return;
    if (!scenario_.topology.hosts.contains(vm->second.host)) return;
    if (vm->second.memory > host->second.memory)
      problem(at + "/to", "VM '" + event.vm + "' (" + to_string(vm->second.memory) + ") is larger than host '" +
                              event.to + "' (" + to_string(host->second.memory) + ")");
    // Where the VM is by then depends on the migrations before: any host with a link to the destination may be right.
    // After an evacuation or among churn nobody knows.
    if (moved_freely_) return;
    std::string& here = location_.emplace(event.vm, vm->second.host).first->second;
    if (here == event.to) return problem(at + "/to", "VM '" + event.vm + "' is on host '" + event.to + "' already");
    if (paths_between(scenario_.topology, here, event.to).empty())
      problem(at + "/to", "host '" + event.to + "' is unreachable from '" + here + "': no route");
    here = event.to;
  }

  void look_at(const std::string& at, const Event&, const RebalanceEvent&) {
    moved_freely_ = true;
    if (!scenario_.cluster) problem(at, "rebalance needs a cluster; add 'cluster: {}'");
  }

  void look_at(const std::string& at, const Event&, const RolloutEvent&) {
    moved_freely_ = true;
    if (scenario_.world != WorldKind::sim) problem(at, "a rollout reboots hosts; it needs 'world: sim'");
  }

  void look_at(const std::string& at, const Event& event, const PlanEvent& plan) {
    moved_freely_ = true;
    deadline(at, event, plan.by);
  }

  void look_at(const std::string& at, const Event& event, const EvacuateEvent& evacuate) {
    moved_freely_ = true;
    place(at, evacuate.site, evacuate.rack);
    deadline(at, event, evacuate.by);
  }

  void place(const std::string& at, const std::string& site, const std::string& its_rack) {
    const Topology& t = scenario_.topology;
    if (!its_rack.empty()) rack(at + "/rack", its_rack);
    const bool has_host = std::ranges::any_of(t.hosts, [&](const auto& h) { return h.second.site == site; });
    if (std::ranges::find(t.sites, site) != t.sites.end() && !has_host)
      problem(at + "/site", "site '" + site + "' has no host; assign hosts with 'site: " + site + "'");
  }

  void rack(const std::string& at, const std::string& name) {
    std::set<std::string> sites;
    for (const auto& [host, what] : scenario_.topology.hosts)
      if (is_in_rack(what, name)) sites.insert(what.site);
    if (sites.empty()) problem(at, "no host has 'rack: " + name + "'");
    if (sites.size() > 1)
      problem(at,
              "several sites have a rack '" + name + "'; add the site, as in '" + *sites.begin() + "/" + name + "'");
  }

  void deadline(const std::string& at, const Event& event, const std::optional<Duration>& by) {
    if (by && (*by <= event.at || *by > scenario_.duration))
      problem(at + "/by", to_string(*by) + " from the beginning is not after 'at' (" + to_string(event.at) +
                              ") and within the run (duration: " + to_string(scenario_.duration) +
                              "); the run starts at " + scenario_.starts + ", set 'starts' to change that");
  }

  void traffic() {
    for (std::size_t i = 0; i < scenario_.traffic.size(); ++i) {
      const std::string at = "/traffic/" + std::to_string(i);
      const Traffic& traffic = scenario_.traffic[i];
      if (!scenario_.topology.hosts.contains(traffic.from) || !scenario_.topology.hosts.contains(traffic.to)) continue;
      if (traffic.from == traffic.to)
        problem(at + "/to", "traffic needs two different hosts, got '" + traffic.to + "' twice");
      else if (paths_between(scenario_.topology, traffic.from, traffic.to).empty())
        problem(at + "/to", "host '" + traffic.to + "' is unreachable from '" + traffic.from + "': no route");
      if (traffic.rate && traffic.rate->value == 0) problem(at + "/rate", "the traffic rate must be above 0bit/s");
    }
  }

  void look_at(const std::string& at, const Event& event, const ChurnEvent& churn) {
    moved_freely_ = true;
    if (churn.every < churn_every_min)
      problem(at + "/every", to_string(churn.every) + " is below " + to_string(churn_every_min));
    else if (const auto moves = (churn.until - event.at) / churn.every; moves > churn_moves_max)
      problem(at + "/every", "this churn has " + std::to_string(moves) + " migrations, and the limit is " +
                                 std::to_string(churn_moves_max) + "; raise 'every', or lower 'until'");
    if (churn.until <= event.at || churn.until > scenario_.duration)
      problem(at + "/until", to_string(churn.until) + " is not after 'at' (" + to_string(event.at) +
                                 ") and within the run (duration: " + to_string(scenario_.duration) + ")");
  }

  // Most are right when all that they name is there.
  template <class Owner, class Kind>
  void look_at(const std::string&, const Owner&, const Kind&) {}

  // The key of what happens stands beside `at`.
  static std::string below(const std::string& at, const Json& item) {
    const std::set<std::string> common{"at", "name", "after", "delay", "via"};
    for (const auto& [key, value] : item.items())
      if (!common.contains(key) && !key.starts_with(own_key_prefix)) return at + "/" + escape_step(key);
    return at;
  }

  static std::string time_beside(const std::string& what) { return what.substr(0, what.rfind('/')) + "/at"; }

  void events() {
    moved_freely_ = !replicated_vms(scenario_).empty() ||
                    std::ranges::any_of(scenario_.vms, [](const auto& vm) { return vm.second.protect; }) ||
                    std::ranges::any_of(scenario_.faults, [](const Fault& fault) { return fault.as<VirshFault>(); });
    for (std::size_t i = 0; i < scenario_.events.size(); ++i) {
      const std::string at = "/events/" + std::to_string(i);
      const Event& event = scenario_.events[i];
      std::visit([&](const auto& what) { look_at(below(at, document_.root["events"][i]), event, what); }, event.what);
      if (event.at >= scenario_.duration)
        problem(at + "/at", to_string(event.at) +
                                " is not before the end of the run (duration: " + to_string(scenario_.duration) + ")");
    }
  }

  void faults() {
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      const std::string at = "/faults/" + std::to_string(i);
      const Fault& fault = scenario_.faults[i];
      if (!fault.at && !fault.as<RandomFaults>() && !fault.as<RareFault>())
        problem(at, "'at' is missing; expected the time of the fault, such as 5s");
      std::visit([&](const auto& what) { look_at(below(at, document_.root["faults"][i]), fault, what); }, fault.what);
    }
  }

  void look_at(const std::string& at, const Fault&, const LinkChange& change) {
    if (scenario_.fidelity != Fidelity::packet && (change.duplicate || change.reorder || change.corrupt))
      problem(at, needs_packets);
  }

  void look_at(const std::string& at, const Fault&, const LoseFault& fault) { place(at, fault.site, fault.rack); }

  void look_at(const std::string& at, const Fault&, const RdmaFault& fault) {
    const auto host = scenario_.topology.hosts.find(fault.host);
    if (host != scenario_.topology.hosts.end() && !host->second.rdma)
      problem(at, "host '" + fault.host + "' has no RDMA adapter to fail; set rdma: true");
  }

  void look_at(const std::string& at, const Fault&, const ByzantineFault& fault) {
    if (fault.chance.value == 0) problem(at + "/chance", "the chance of a Byzantine fault must be above 0%");
  }

  void look_at(const std::string& at, const Fault& fault, const RareFault&) {
    if (fault.at) problem(time_beside(at), "'rare' applies to the whole run: remove 'at'");
    if (std::exchange(has_rare_, true)) problem(at, "'rare' appears twice; list all 'points' in one fault");
  }

  void look_at(const std::string& at, const Fault& fault, const RandomFaults& random) {
    if (fault.at) problem(time_beside(at), "random faults use 'from' and 'until': remove 'at'");
    if (random.until <= random.from) problem(at + "/until", "must be after 'from' (" + to_string(random.from) + ")");
    if (random.count_max < random.count_min)
      problem(at + "/count_max", "must not be below 'count_min' (" + std::to_string(random.count_min) + ")");
  }

  void look_at(const std::string& at, const Fault&, const ClockFault& fault) {
    if (fault.ahead && fault.behind) problem(at + "/behind", "'ahead' and 'behind' are mutually exclusive");
    if (!fault.ahead && !fault.behind && !fault.drift_ppm)
      problem(at, "the clock fault has no effect; set 'ahead', 'behind' or 'drift_ppm'");
  }

  void expectations() {
    for (std::size_t i = 0; i < scenario_.expect.size(); ++i) {
      const std::string& metric = scenario_.expect[i].threshold.metric;
      if (metric.empty()) continue;  // did not parse, which has been said
      if (auto checked =
              metric.find(" of ") == std::string::npos ? check_metric(metric) : check_metric_of(metric, scenario_);
          !checked)
        problem("/expect/" + std::to_string(i), "expect: " + checked.error().detail);
    }
  }

  const Scenario& scenario_;
  const Document& document_;
  std::map<std::string, std::string> location_;
  bool moved_freely_ = false;  // nobody knows where VMs are by then
  bool has_rare_ = false;
  std::vector<Problem> problems_;
};

}  // namespace

std::vector<Problem> impossibilities(const Scenario& scenario, const Document& document) {
  return Check(scenario, document).run();
}

}  // namespace dwcp::scenarios
