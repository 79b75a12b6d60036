#include "scenarios/advise/changes.hpp"

#include <algorithm>
#include <span>

#include "config/exact.hpp"
#include "config/yaml.hpp"
#include "reports/answer.hpp"
#include "scenarios/format/paths.hpp"

namespace dwcp::advice {
namespace {

using config::exact_text;
using scenarios::Event;
using scenarios::MigrationKeys;

constexpr double limit_matters_from = 0.1;
constexpr unsigned at_once_max = 1000, per_host_max = 256, default_outgoing = 4;
constexpr BitRate transport_matters_above{10'000'000'000};

// Each step is the next rate that links are sold with, and at least twice the last.
BitRate faster(BitRate rate, unsigned steps) {
  constexpr std::array<std::uint64_t, 9> megabits{100, 200, 500, 1000, 2500, 10'000, 25'000, 100'000, 400'000};
  for (; steps > 0; --steps) {
    const auto* const next = std::ranges::lower_bound(megabits, (2 * rate.value + 999'999) / 1'000'000);
    rate = next == megabits.end() || rate < BitRate(20'000'000) ? rate * 2 : BitRate(*next * 1'000'000);
  }
  return rate;
}

class Proposer {
 public:
  Proposer(Lever lever, unsigned step, const scenarios::Scenario& scenario, const reports::Result& base)
      : scenario_(scenario), base_(base), change_{.levers = {lever}, .title = {}, .overrides = {}, .step = step} {}

  std::optional<Change> run() {
    constexpr std::array methods{&Proposer::concurrency, &Proposer::downtime, &Proposer::post_copy,
                                 &Proposer::staging,     &Proposer::replicas, &Proposer::cpu,
                                 &Proposer::links,       &Proposer::links,    &Proposer::links};
    (this->*methods.at(static_cast<std::size_t>(change_.levers.front())))();
    return change_.overrides.empty() ? std::nullopt : std::optional(std::move(change_));
  }

 private:
  unsigned factor() const { return 1U << change_.step; }
  const config::Json& root() const { return scenario_.document->root; }

  void set(const std::string& key, const std::string& value) {
    if (const std::string one = key + "=" + value; !std::ranges::contains(change_.overrides, one))
      change_.overrides.push_back(one);
  }

  void set_in_event(std::size_t index, const std::string& key, const std::string& value) {
    const config::Json& event = root()["events"][index];
    for (const std::string kind : {"migrate", "evacuate", "plan", "rebalance", "recall"}) {
      if (!event.contains(kind)) continue;
      const std::string path = "events." + std::to_string(index) + "." + kind + ".";
      if (event[kind].is_string())  // an override replaces the short form
        set(path + (kind == "evacuate" ? "host" : "vm"), config::yaml_scalar(event[kind]));
      set(path + key, value);
    }
  }

  void each_request(const std::function<void(std::size_t, const MigrationKeys&)>& visit) const {
    for (std::size_t i = 0; i < scenario_.events.size(); ++i)
      if (const MigrationKeys* keys = migration_keys_of(scenario_.events[i])) visit(i, *keys);
  }

  bool is_limited_by(const std::string& limit) const {
    return std::ranges::any_of(reports::copy_limits(base_), [&](const reports::LimitShare& one) {
      return one.limit == limit && one.share >= limit_matters_from;
    });
  }

  void concurrency() {
    if (!std::ranges::contains(base_.limits, "concurrency", &reports::PhaseLimit::limit)) return;
    unsigned per_host = 0;
    for (std::size_t i = 0; i < scenario_.events.size(); ++i) {
      const auto* evacuate = scenario_.events[i].as<scenarios::EvacuateEvent>();
      const auto* plan = scenario_.events[i].as<scenarios::PlanEvent>();
      if (!evacuate && !plan) continue;
      const unsigned before = evacuate ? evacuate->at_once : plan->at_once,
                     now = std::min(before * factor(), at_once_max);
      if (now == before) continue;
      const auto hosts = static_cast<unsigned>(evacuate && evacuate->host.empty() ? evacuate->emptied.size() : 1);
      per_host = std::max(per_host, (now + hosts - 1) / hosts);
      set_in_event(i, "at_once", std::to_string(now));
      change_.title = std::to_string(now) + " migrations at once instead of " + std::to_string(before);
    }
    if (per_host > root().value("/agent/limits/outgoing"_json_pointer, default_outgoing))
      set("agent.limits.outgoing", std::to_string(std::min(per_host, per_host_max)));
  }

  void downtime() {
    constexpr std::array<int, steps_max> factors{3, 10, 30};
    each_request([&](std::size_t i, const MigrationKeys& keys) {
      const Duration limit = keys.policy.downtime_max * factors.at(change_.step - 1);
      set_in_event(i, "policy.downtime", exact_text(limit));
      change_.title = "a downtime limit of " + to_string(limit) + " instead of " + to_string(keys.policy.downtime_max);
    });
  }

  void post_copy() {
    if (change_.step > 1 || !is_limited_by("dirty rate")) return;
    change_.title = "post-copy";
    change_.caveat = "a guest is lost if either host fails before its last page has arrived";
    each_request([&](std::size_t i, const MigrationKeys& keys) {
      if (!keys.post_copy && !keys.stage && !keys.carry) set_in_event(i, "post_copy", "true");
    });
  }

  // Staging encodes at a lower priority, so its first pass gets more time than the run took.
  void staging() {
    const auto lead =
        std::chrono::ceil<std::chrono::seconds>(2 * reports::answer_of(base_).time + std::chrono::seconds(5));
    if (change_.step > 1 || lead > std::chrono::weeks(1)) return;
    change_.title = "staging, " + to_string(Duration(lead)) + " ahead";
    change_.lead = lead;
    change_.caveat = "the time is that of the switchover; the copy runs before it";
    each_request([&](std::size_t i, const MigrationKeys& keys) {
      const Event& event = scenario_.events[i];
      if (keys.stage || keys.post_copy || keys.carry.value_or(false) ||
          !(event.as<scenarios::MigrateEvent>() || event.as<scenarios::EvacuateEvent>()))
        return;
      set_in_event(i, "stage", "true");
      set_in_event(i, "switchover_in", exact_text(Duration(lead)));
    });
    if (!change_.overrides.empty() && scenario_.duration < base_.virtual_time + 2 * lead)
      set("duration", exact_text(scenario_.duration + 2 * lead));
  }

  void replicas() {
    if (change_.step > 1 || !std::ranges::contains(base_.limits, "disk copy", &reports::PhaseLimit::phase)) return;
    change_.title = "replicas at the destinations";
    change_.caveat = "at best: simulated with empty disks; a real migration still reads them to compare";
    change_.upper_bound = true;
    for (const reports::MigrationResult& m : base_.migrations) {
      const scenarios::Vm& vm = scenario_.vms.at(m.vm);
      for (const auto& [name, disk] : vm.disks)
        if (!disk.shared && !vm.replicate) set("vms." + vm.entry + ".disks." + name + ".filled", "0.1%");
    }
  }

  void cpu() {
    if (change_.step > 1 || !is_limited_by("CPU")) return;
    constexpr double faster_by = 1.5;
    change_.title = "cores that are 1.5 times as fast";
    const auto speed = [](double before) { return config::Json(before * faster_by).dump(); };
    set("topology.host_profile.cpu_speed", speed(scenario_.topology.host_profile.cpu_speed));
    for (const auto& [name, host] : scenario_.topology.hosts)
      if (root().contains("/topology/hosts"_json_pointer / name / "cpu_speed"))
        set("topology.hosts." + name + ".cpu_speed", speed(host.cpu_speed));
  }

  // The anchor that gives the link its rate, if all links that use it are of this kind; or else the link's own key.
  std::string rate_key(std::size_t entry, const std::map<std::size_t, std::string>& kinds) const {
    const auto pointer = [](std::size_t index) { return "/topology/links/" + std::to_string(index); };
    std::map<std::string, std::string> anchors;
    for (const config::AnchorUse& use : scenario_.document->anchor_uses)
      if (use.pointer.starts_with("/topology/links/") && !use.own_keys.contains("rate"))
        anchors[use.pointer] = use.anchor;
    const config::Json& link = root()["topology"]["links"][entry];
    const std::string anchor = anchors[pointer(entry)], name = link.value("name", ".");
    const auto is_other = [&](const auto& one) {
      return one.second != kinds.at(entry) && anchors[pointer(one.first)] == anchor;
    };
    if (!anchor.empty() && anchor.rfind('/') == 0 && std::ranges::none_of(kinds, is_other) &&
        root().value(config::Json::json_pointer(anchor + "/rate"), config::Json()) == link["rate"])
      return anchor.substr(1) + ".rate";
    return "topology.links." + (name.find_first_of(".=") == std::string::npos ? name : std::to_string(entry)) + ".rate";
  }

  void links() {
    const Lever lever = change_.levers.front();
    const std::string kind = lever == Lever::ports ? "port" : lever == Lever::uplinks ? "uplink" : "link";
    const scenarios::Topology& topology = scenario_.topology;
    std::map<std::size_t, std::string> kinds;
    for (const scenarios::Link& link : topology.links)
      if (link.entry) kinds[*link.entry] = kind_of(topology, link);
    // Links that carry only the cluster's own messages are left as they are.
    Bytes busiest{0};
    for (const reports::LinkResult& link : base_.links) busiest = std::max(busiest, link.bytes);
    std::set<BitRate> rates;
    std::set<std::size_t> done;
    for (std::size_t i = 0; i < std::min(topology.links.size(), base_.links.size()); ++i) {
      const scenarios::Link& link = topology.links[i];
      if (kind_of(topology, link) != kind || link.trace || base_.links[i].bytes < busiest / 1000) continue;
      const BitRate rate = faster(link.rate, change_.step);
      rates.insert(link.entry || kind == "port" ? rate : link.rate * factor());
      if (!link.entry)
        fabric(kind, rate);
      else if (done.insert(*link.entry).second)
        set(rate_key(*link.entry, kinds), exact_text(rate));
    }
    if (rates.empty()) return;
    change_.title =
        kind + "s of " + to_string(*rates.begin()) + (rates.size() > 1 ? " to " + to_string(*rates.rbegin()) : "");
    if (*rates.rbegin() > transport_matters_above &&
        std::ranges::none_of(topology.hosts, [](const auto& host) { return host.second.transport_cost; }))
      change_.caveat = "optimistic: no host has transport_cost, so its traffic needs no CPU";
  }

  void fabric(const std::string& kind, BitRate port) {
    const scenarios::Fabric& fabric = *scenario_.topology.fabric;
    const double more = static_cast<double>(port.value) / static_cast<double>(fabric.rate.value);
    if (kind != "uplink") set("topology.fabric.rate", exact_text(port));
    set("topology.fabric.oversubscription",
        config::Json(fabric.oversubscription * (kind == "uplink" ? 1.0 / factor() : more)).dump());
  }

  const scenarios::Scenario& scenario_;
  const reports::Result& base_;
  Change change_;
};

}  // namespace

std::string_view name_of(Lever lever) {
  constexpr std::array names{"concurrency", "downtime", "post-copy", "staging", "replicas",
                             "cpu",         "ports",    "uplinks",   "links"};
  return names.at(static_cast<std::size_t>(lever));
}

std::optional<Change> propose(Lever lever, unsigned step, const scenarios::Scenario& scenario,
                              const reports::Result& base) {
  return Proposer(lever, step, scenario, base).run();
}

Change combine(const std::vector<Change>& changes) {
  Change all = changes.front();
  for (const Change& change : std::span(changes).subspan(1)) {
    std::ranges::copy(change.levers, std::back_inserter(all.levers));
    all.title += ", and " + change.title;
    // The short form of an event is expanded once.
    std::ranges::copy_if(change.overrides, std::back_inserter(all.overrides),
                         [&](const std::string& one) { return !std::ranges::contains(all.overrides, one); });
    all.caveat += (all.caveat.empty() || change.caveat.empty() ? "" : "; ") + change.caveat;
    all.step = std::max(all.step, change.step);
    all.lead = std::max(all.lead, change.lead);
    all.upper_bound = all.upper_bound || change.upper_bound;
  }
  return all;
}

}  // namespace dwcp::advice
