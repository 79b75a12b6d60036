#include "scenarios/format/ineffective_keys.hpp"

#include <algorithm>

#include "scenarios/format/expand.hpp"
#include "scenarios/format/fidelity.hpp"
#include "scenarios/format/replicated_vms.hpp"

namespace dwcp::scenarios {
namespace {

class KeyAudit {
 public:
  KeyAudit(const Scenario& scenario, const Document& document) : scenario_(scenario), document_(document) {}

  std::vector<Problem> run() {
    topology();
    engine();
    cluster();
    for (const auto& [name, vm] : scenario_.vms) guest("/vms/" + escape_step(vm.entry), vm);
    for (std::size_t i = 0; i < scenario_.events.size(); ++i) event(item("/events", i), scenario_.events[i]);
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) fault(item("/faults", i), scenario_.faults[i]);
    for (std::size_t i = 0; i < scenario_.traffic.size(); ++i) start(item("/traffic", i), scenario_.traffic[i].at);
    for (std::size_t i = 0; i < scenario_.expect.size(); ++i)
      if (!scenario_.expect[i].abort) warn(item("/expect", i), {"after"}, "without 'abort: true'");
    return std::move(warnings_);
  }

 private:
  static std::string item(const std::string& list, std::size_t index) { return list + "/" + std::to_string(index); }

  // Warns about those of `keys` that the file sets in `object`.
  void warn(const std::string& object, std::initializer_list<std::string> keys, const std::string& reason) {
    for (const std::string& key : keys) {
      const Json::json_pointer pointer(object + "/" + key);
      if (document_.root.contains(pointer) && document_.root[pointer] != false)
        warnings_.push_back({document_.position(pointer.to_string()), "'" + key + "' has no effect " + reason});
    }
  }

  template <class Kind>
  bool has_event() const {
    return std::ranges::any_of(scenario_.events, [](const Event& one) { return one.as<Kind>() != nullptr; });
  }

  bool has_disk(bool shared) const {
    for (const auto& [name, vm] : scenario_.vms)
      for (const auto& [target, disk] : vm.disks)
        if (disk.shared == shared) return true;
    return false;
  }

  bool loses_packets(const Link& link) const {
    return link.loss.value > 0 || std::ranges::any_of(scenario_.faults, [&](const Fault& one) {
             const auto* change = one.as<LinkChange>();
             return change && change->loss && selects_link(change->link, link);
           });
  }

  bool agents_set_timeout() const {
    const auto sets = [](const AgentKeys& keys) {
      return Json::parse(keys.json).contains(Json::json_pointer("/migration/timeout"));
    };
    return sets(scenario_.agent) ||
           std::ranges::any_of(scenario_.topology.hosts, [&](const auto& host) { return sets(host.second.agent); });
  }

  void start(const std::string& at, Duration time) {
    if (time > scenario_.duration)
      warn(at, {"at"}, "after the end of the run at " + to_string(scenario_.duration) + "; raise 'duration'");
  }

  void topology() {
    const Topology& topology = scenario_.topology;
    const bool live = scenario_.world == WorldKind::live;
    const std::string needs_sim = "in a live world; it needs 'world: sim'";
    std::map<std::size_t, bool> lossy;  // by entry: whether any of its links is
    for (const Link& link : topology.links)
      if (link.entry) lossy[*link.entry] |= loses_packets(link);
    for (const auto& [entry, loses] : lossy) {
      const std::string at = item("/topology/links", entry);
      if (live)
        warn(at, {"jitter", "loss", "loss_burst", "duplicate", "reorder", "corrupt", "queue", "trace"}, needs_sim);
      else if (!loses)
        warn(at, {"loss_burst"}, "without 'loss'");
      if (topology.switches.empty()) warn(at, {"cost"}, "without switches: migrations use all direct links at once");
    }
    if (topology.switches.empty()) warn("/topology", {"reroute"}, "without switches");
    if (!has_disk(true)) warn("/topology", {"shared_storage"}, "unless a VM has a disk with 'shared: true'");
    if (!live) return;
    for (const char* at : {"/topology/fabric/host", "/topology/host_profile"})
      warn(at, {"cpu_speed", "transport_cost"}, needs_sim);
    for (const auto& [name, host] : topology.hosts)
      warn("/topology/hosts/" + escape_step(name), {"cpu_speed", "transport_cost"}, needs_sim);
  }

  void engine() {
    if (scenario_.world == WorldKind::sim) {
      for (const char* at : {"/engine", "/agent/session"})
        warn(at, {"dscp", "rdma_traffic_class", "rdma_service_level"}, "on simulated links, which have one queue");
      if (std::ranges::none_of(scenario_.topology.hosts, [](const auto& host) { return host.second.rdma; }))
        warn("/engine", {"rdma"}, "unless hosts have 'rdma: true'");
    }
    if (scenario_.engine.encoding.match_window.value == 0 || scenario_.engine.encoding.kept_windows.value == 0)
      warn("/engine", {"keep_window", "share_windows"}, "while 'match_window' or 'kept_windows' is 0B");
    for (const auto& [name, link] : scenario_.engine.links)
      for (const std::string& host : link.to)
        if (!scenario_.topology.hosts.contains(host))
          warn("/engine/links/" + escape_step(name), {"to"}, "for '" + host + "', which is not a host");
  }

  void cluster() {
    if (!has_event<ProtectEvent>() && replicated_vms(scenario_).empty() &&
        std::ranges::none_of(scenario_.vms, [](const auto& vm) { return vm.second.protect; }))
      warn("/cluster", {"recovery_bound"}, "unless a VM has 'protect: true'");
    if (scenario_.engine.security == Security::plain_text)
      warn("/cluster", {"certificate_lifetime"}, "with 'security: plain-text'");
  }

  void guest(const std::string& at, const Vm& vm) {
    if (vm.image) warn(at, {"content"}, "together with 'image'; remove one of them");
    for (const auto& [name, disk] : vm.disks)
      if (is_fleet(scenario_))
        warn(at + "/disks/" + escape_step(name), {"image"}, "with fleet fidelity, which uses no content cache");
    if (vm.priority > 0 && !has_event<EvacuateEvent>())
      warn(at, {"priority"}, "without an 'evacuate' event; 'policy.priority' weights a single migration");
    const std::string dirty = at + "/dirty";
    const DirtyPattern pattern = vm.dirty.pattern;
    if (pattern == DirtyPattern::none) {
      if (vm.dirty.rate.value > 0) warn(dirty, {"rate"}, "with 'pattern: none'; the guest is idle");
      if (!document_.root.contains(Json::json_pointer(dirty + "/rate")))
        warn(dirty, {"working_set", "period", "burst", "exponent", "changed", "writes"},
             "without 'rate'; the guest is idle");
      return;
    }
    if (pattern == DirtyPattern::trace) warn(dirty, {"rate", "working_set"}, "with a trace, which lists every write");
    if (pattern != DirtyPattern::zipf) warn(dirty, {"exponent"}, "without 'pattern: zipf'");
    if (pattern != DirtyPattern::bursty) warn(dirty, {"burst"}, "without 'pattern: bursty'");
    if (pattern != DirtyPattern::bursty && pattern != DirtyPattern::sinusoidal)
      warn(dirty, {"period"}, "without 'pattern: bursty' or 'pattern: sinusoidal'");
  }

  void event(const std::string& at, const Event& event) {
    if (const auto* tune = event.as<TuneEvent>(); tune && !tune->bandwidth && !tune->downtime && !tune->post_copy)
      warn(at, {"tune"}, "without 'bandwidth', 'downtime' or 'post_copy'");
    if (const auto* one = event.as<MigrateEvent>()) options(at + "/migrate", *one);
    if (const auto* one = event.as<EvacuateEvent>()) options(at + "/evacuate", *one);
    if (const auto* one = event.as<RebalanceEvent>()) options(at + "/rebalance", *one);
    if (const auto* one = event.as<RolloutEvent>()) options(at + "/rollout", *one);
    if (const auto* one = event.as<RecallEvent>()) options(at + "/recall", *one);
    if (const auto* one = event.as<PlanEvent>()) options(at + "/plan", *one);
    if (const auto* one = event.as<ChurnEvent>())
      options(at + "/churn",
              {.policy = one->policy, .post_copy = one->post_copy.value > 0, .copy_disks = one->copy_disks});
  }

  void options(const std::string& at, const MigrationKeys& keys) {
    warn(at, {"overwrite", "eject"}, "on modelled guests, which have no image files or media");
    if (keys.carry.value_or(false)) warn(at, {"post_copy"}, "together with 'carry: true'; remove 'carry'");
    if (keys.copy_disks && !has_disk(false) && !has_disk(true)) warn(at, {"copy_disks"}, "unless a VM has 'disks'");
    if (!keys.copy_disks && keys.only_disks.empty()) warn(at, {"sync_writes"}, "without 'copy_disks' or 'only_disks'");
    if (!keys.policy.given.contains("on_timeout")) return;
    if (keys.policy.timeout == Duration(0) && !agents_set_timeout())
      warn(at + "/policy", {"on_timeout"}, "without 'timeout'");
    else if (keys.policy.on_timeout == migration::OnTimeout::post_copy && !keys.post_copy)
      warn(at + "/policy", {"on_timeout"}, "without 'post_copy: true'; the timeout cancels the migration");
  }

  void fault(const std::string& at, const Fault& fault) {
    if (fault.at) start(at, *fault.at);
    if (const auto* f = fault.as<LinkChange>(); f && !(f->rate || f->delay || f->jitter || f->loss || f->loss_burst ||
                                                       f->duplicate || f->reorder || f->corrupt))
      warn(at, {"change"}, "without a property such as 'rate' or 'loss'");
    if (const auto* f = fault.as<StorageFault>(); f && !(f->capacity || f->access || f->sync || f->rate || f->tear ||
                                                         f->full_for || f->corrupt_replica || f->corrupt_cache))
      warn(at, {"storage"}, "without 'capacity', 'access', 'sync', 'rate' or 'tear'");
    if (const auto* f = fault.as<HypervisorFault>(); f && f->answers == Answers::never)
      warn(at + "/hypervisor", {"by"}, "with 'answers: never'; 'for' sets the duration");
    if (const auto* f = fault.as<FlapFault>(); f && f->times == 1) warn(at + "/flap", {"up"}, "with 'times: 1'");
    if (const auto* f = fault.as<VirshFault>()) {
      if (f->command != VirshCommand::shutdown && f->command != VirshCommand::suspend)
        warn(at + "/virsh", {"for"}, "except with 'shutdown' and 'suspend'");
      if (f->command != VirshCommand::start && f->command != VirshCommand::migrate)
        warn(at + "/virsh", {"host"}, "except with 'start' and 'migrate'");
    }
    if (const auto* f = fault.as<LoseFault>(); f && !f->confirm)
      warn(at + "/lose", {"confirmed_after"}, "with 'confirm: false'");
    if (!scenario_.cluster) warn(at + "/lose", {"confirmed_after"}, "without a cluster; add 'cluster: {}'");
  }

  const Scenario& scenario_;
  const Document& document_;
  std::vector<Problem> warnings_;
};

}  // namespace

std::vector<Problem> ineffective_keys(const Scenario& scenario, const Document& document) {
  return KeyAudit(scenario, document).run();
}

}  // namespace dwcp::scenarios
