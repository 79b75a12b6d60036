#include "scenarios/runner/simulated.hpp"

#include <ns3/version.h>

#include <map>

#include "engine/node/registry/registry.hpp"
#include "engine/security/authority.hpp"
#include "engine/security/shared_checks.hpp"
#include "scenarios/format/fidelity.hpp"
#include "scenarios/format/operations.hpp"
#include "scenarios/format/paths.hpp"
#include "scenarios/format/replicated_vms.hpp"
#include "scenarios/operator/player.hpp"
#include "scenarios/operator/review.hpp"
#include "scenarios/runner/allocator.hpp"
#include "scenarios/runner/engine_config.hpp"
#include "scenarios/runner/event_log.hpp"
#include "scenarios/runner/fault_plan.hpp"
#include "scenarios/runner/guests.hpp"
#include "scenarios/runner/limit_meter.hpp"
#include "scenarios/runner/link_totals.hpp"
#include "scenarios/runner/progress_meter.hpp"
#include "scenarios/runner/resident.hpp"
#include "scenarios/runner/sim_availability.hpp"
#include "scenarios/runner/sim_edge.hpp"
#include "scenarios/runner/sim_faults.hpp"
#include "scenarios/runner/sim_network.hpp"
#include "scenarios/runner/sim_releases.hpp"
#include "scenarios/runner/sim_replication.hpp"
#include "scenarios/runner/sim_series.hpp"
#include "scenarios/runner/traffic.hpp"
#include "scenarios/runner/wall_clock.hpp"

namespace dwcp::scenarios {
namespace {

// After faults the world is watched for so much longer: what an agent does late must not go unseen.
constexpr Duration watch_after_faults = std::chrono::seconds(2);
// What hangs on the word of a host that lies may never end: it is given so long to.
constexpr Duration watch_after_lies = std::chrono::seconds(30);
// Failover reacts within seconds, and must not start a second copy then.
constexpr Duration watch_protected = std::chrono::seconds(15);
constexpr double progress_interval_s = 0.1;  // of wall time

class Simulation : private HostControl {
 public:
  Simulation(const Job& job, const OnProgress& on_progress)
      : scenario_(job.scenario),
        job_(job),
        on_progress_(on_progress),
        log_(job.folder / "events.jsonl"),
        world_({.seed = job.seed,
                .mtu = job.scenario.topology.mtu,
                .fidelity = job.scenario.fidelity != Fidelity::packet ? sim::Fidelity::flow : sim::Fidelity::packet,
                .tcp = {}}),
        experiment_(
            scenario_, scenario_.engine.session.send_window,
            [this](const std::string& vm, const std::string& source, const std::string& to) {
              return wrong_pages(VmId(vm), hosts_.at(source)->guests(), hosts_.at(to)->guests());
            },
            [this](const std::string& vm, const std::string& host) {
              return disks_of(hosts_.at(host)->guests(), vm);
            }) {}

  // Before the hosts go: what the agents' frames destroy refers to them.
  ~Simulation() override { end_agents(); }
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;

  reports::Result run() {
    build();
    if (!job_.captures.empty()) world_.capture(job_.captures);
    schedule();
    const auto outcome = world_.run_until([this] { return over(); }, TimePoint(scenario_.duration));
    if (outcome == sim::Outcome::livelock)
      experiment_.found("livelock", world_.now().time_since_epoch(), world_.livelock());
    else if (outcome != sim::Outcome::reached && !experiment_.attempts_over())
      experiment_.abort("a migration was in progress when the run reached its " + to_string(scenario_.duration) +
                        " time limit");
    return conclude();
  }

 private:
  void build() {
    world_.set_record_sink([this](const platform::Record& record) { heard(record); });
    for (const auto& [name, host] : scenario_.topology.hosts) {
      sim::Machine& machine = world_.add_host(name, machine_options(scenario_, host));
      hosts_.emplace(name, std::make_unique<SimHost>(world_, machine, name, experiment_, tracker_));
    }
    const auto host = [&](const std::string& name) -> sim::Machine& { return hosts_.at(name)->machine(); };
    links_ = add_network(world_, scenario_.topology, host);
    series_.watch(links_, experiment_);
    link_totals_.watch(links_);
    start_hosts();
    start_traffic(world_, scenario_, links_, host);
  }

  void start_hosts() {
    if (!job_.forecaster.empty()) knowledge_.forecaster = std::make_shared<ForeignForecaster>(job_.forecaster);
    const auto address = [this](const std::string& host, std::size_t link) {
      return world_.endpoint(hosts_.at(host)->machine(), *links_[link], agent_port);
    };
    const auto hardware = [this](const std::string& host) {
      MemorySystem::Hardware devices = releases_.hardware(host);
      devices.object_store = std::bind_front(&SimBuckets::store, &buckets_, host);
      return devices;
    };
    provisioning_.emplace(scenario_, job_.seed, Provisioning::World{address, hardware, true, agent_port - 1});
    provisioning_->check();
    std::map<std::string, std::shared_ptr<model::Storage>> storage;
    for (const auto& [name, host] : hosts_) {
      auto& shared = storage[storage_domain(scenario_.topology, name)];
      if (!shared) shared = std::make_shared<model::Storage>();
      model::HostOptions options = guest_host_options(scenario_, name, job_.seed, shared);
      replication_[name] =
          std::make_shared<SimReplication>(scenario_, world_, hosts_, *host, ids_, experiment_.replication());
      options.disk_world = replication_[name];
      host->place(catalogue_, std::move(options));
      host->install(*provisioning_, ids_, knowledge_);
    }
    for (const auto& [name, vm] : scenario_.vms) hosts_.at(vm.host)->guests().boot(VmId(name));
    for (const std::string& name : initial_members(scenario_)) hosts_.at(name)->enable();
    faults_.emplace(scenario_, world_, hosts_, link_faults_, guests_, experiment_, fencing_, *provisioning_,
                    player_.administration(), buckets_);
  }

  // ---- what is to happen
  void schedule() {
    player_.begin();
    for (const Fault& fault : scenario_.faults)
      if (const auto* rare = fault.as<RareFault>()) world_.set_rare_paths(rare->chance.value, rare->points);
    for (FaultAction& fault : plan_faults(scenario_, job_.seed)) {
      ++faults_to_come_;
      world_.at(TimePoint(fault.at), [this, fault] {
        --faults_to_come_;
        faults_->inject(fault);
      });
    }
    for (std::size_t i = 0; i < links_.size(); ++i)
      follow_trace(world_, scenario_.topology.links[i], *links_[i],
                   [this, i](BitRate rate) { experiment_.link_rate(i, LinkDirection::both, rate, now()); });
    tick();
  }

  // ---- what events need of this world
  Duration now() const override { return world_.now().time_since_epoch(); }
  void at(Duration time, std::function<void()> then) override { world_.at(TimePoint(time), std::move(then)); }
  bool is_ready(const std::string& host) const override { return hosts_.at(host)->ready(); }
  bool in_contact(const std::string& a, const std::string& b) const override { return availability_.in_contact(a, b); }
  void record(std::string_view name, platform::Fields fields) override { world_.record(name, std::move(fields)); }
  void call(const std::string& host, Call call, OnReply then) override {
    hosts_.at(host)->call(std::move(call), std::move(then));
  }
  void enable_agent(const std::string& host, JoinTicket ticket) override {
    SimHost& joining = *hosts_.at(host);
    joining.kill();
    joining.program().disk().restore({});
    provisioning_->wipe(host);
    joining.enable(std::move(ticket));
    if (!guests_.is_lost(host)) joining.revive();
    experiment_.lost_hosts().erase(host);
  }
  void disable_agent(const std::string& host) override { hosts_.at(host)->disable(); }

  // ---- watching
  void heard(const platform::Record& record) {
    log_.add(record);
    review_.heard(record);
    if (record.process == "world") return;
    experiment_.heard(record);
    const std::string host = record.process.substr(0, record.process.find('/'));
    hosts_.at(host)->heard(record);
    if (record.name == "agent.ready") edge_.agent_started(host, now());
    if (record.name.starts_with("replication.")) replication_.at(host)->heard(record);
    // Not from within the agent's own coroutine: requests go in with the next turn of the world.
    const bool news = record.name == "agent.ready" || record.name == "node.job_ended";
    if (news && player_.is_waiting()) world_.at(world_.now(), [this] { player_.poll(); });
  }

  void tick() {
    check_agents();
    // Comparing a registry costs its whole size, so the hosts of a fleet take turns.
    const std::size_t stride = is_fleet(scenario_) ? 1 + hosts_.size() / 16 : 1;
    std::size_t turn = ticks_++;
    for (const auto& [name, host] : hosts_)
      if (node::Node* const node = host->node(); turn++ % stride == 0 && node && node->has_registry())
        experiment_.on_registry(name, world_.now().time_since_epoch(), node->registry().agreed());
    resident_.look(world_.now().time_since_epoch());
    series_.look(world_.now().time_since_epoch());
    guests_.look(world_.now().time_since_epoch(), availability_);
    link_totals_.look(world_.now().time_since_epoch());
    limits_.look(now());
    availability_.check(now());
    review_.poll();
    edge_.look(now());
    player_.poll();
    experiment_.check_aborts(world_.now().time_since_epoch(), [this](reports::Result& result) { complete(result); });
    if (const double now = wall_now(); now - progress_at_ >= progress_interval_s) {
      progress_at_ = now;
      show_progress(now - began_);
    }
    world_.at(world_.now() + tick_interval(), [this] { tick(); });
  }

  // Edge networks, long fleet simulations, and replication or a rollout without a migration, are sampled less often.
  Duration tick_interval() const {
    if (!edge_.empty()) return sample_interval * (experiment_.nothing_open() ? 100 : 25);
    if ((replicates_ || has_rollout(scenario_)) && experiment_.nothing_open()) return 10 * sample_interval;
    return sample_interval *
           (is_fleet(scenario_) ? std::clamp<Duration::rep>(now() / std::chrono::seconds(10), 1, 25) : 1);
  }

  // An agent ends only when it is killed, or when its storage fails.
  void check_agents() {
    for (const auto& [name, host] : hosts_) {
      const auto failure = host->program().failure();
      if (!failure || faults_->storage_is_faulty() || !failed_.insert(name).second) continue;
      std::string what = "for no known reason";
      try {
        std::rethrow_exception(failure);
      } catch (const std::exception& error) {
        what = error.what();
      }
      experiment_.found("agent", world_.now().time_since_epoch(), "the agent of " + name + " ended: " + what);
    }
  }

  void show_progress(double wall_s) {
    const bool failover = !scenario_.faults.empty() && !experiment_.protected_vms().empty();
    const Duration watched = world_.now() - settled_at_.value_or(world_.now());
    reports::RunProgress progress = meter_.measure(now(), wall_s, failover ? watch_protected - watched : Duration(0));
    progress.events_per_second = static_cast<double>(world_.statistics().events) / std::max(wall_s, 1e-9);
    on_progress_(progress);
  }

  bool over() {
    if (experiment_.aborted()) return true;
    if (faults_to_come_ > 0 || player_.is_busy() || !experiment_.settled() || !guests_.settled()) {
      settled_at_.reset();
      return false;
    }
    if (scenario_.faults.empty()) return player_.finish() && review_.finish();
    if (!settled_at_) settled_at_ = world_.now();
    const bool all = !player_.is_waiting() && experiment_.nothing_open();
    Duration watch = all ? watch_after_faults : watch_after_lies;
    if (!experiment_.protected_vms().empty())
      watch = availability_.fencing_pending() ? scenario_.cluster->recovery_bound : watch_protected;
    return world_.now() >= *settled_at_ + watch && player_.finish() && review_.finish();
  }

  // ---- the end
  void complete(reports::Result& result) const {
    const auto statistics = world_.statistics();
    result.events = statistics.events;
    review_.add_metrics(result);
    result.wall_time_s = wall_now() - began_;
    result.metrics["sim.events"] = static_cast<double>(statistics.events);
    result.metrics["sim.resident_slope_bytes_per_hour"] = resident_.slope_bytes_per_hour();
    result.metrics["sim.events_per_second"] =
        static_cast<double>(statistics.events) / std::max(result.wall_time_s, 1e-9);
  }

  reports::Result conclude() {
    const Duration now = this->now();
    player_.conclude();
    experiment_.close();
    guests_.at_end(now);
    edge_.look(now);
    end_agents();
    experiment_.finish(now);
    reports::Result result = experiment_.result(now);
    complete(result);
    result.links = link_totals_.results(now);
    edge_.add_metrics(result, now);
    result.bottleneck = series_.bottleneck(now);
    limits_.add_to(result);
    if (resident_.samples().size() > 1) result.resident = resident_.samples();
    result.versions["ns-3"] = ns3::Version::ShortVersion();
    log_.close();
    series_.write(now);
    world_.end_captures();
    return result;
  }

  // What guests do when their agent goes is no part of the run.
  void end_agents() {
    for (const auto& [name, host] : hosts_) host->stop_watching();
    for (const auto& [name, host] : hosts_) host->kill();
    for (const auto& program : world_.programs()) program->kill();
  }

  const Scenario& scenario_;
  const Job& job_;
  const OnProgress& on_progress_;
  const double began_ = wall_now();
  const bool replicates_ = !replicated_vms(scenario_).empty();
  EventLog log_;
  SimSeries series_{job_};
  LinkTotals link_totals_;
  sim::World world_;
  Experiment experiment_;
  ProgressMeter meter_{scenario_, job_.seed, experiment_};
  MigrationTracker tracker_{experiment_};
  const model::Catalogue catalogue_ = make_catalogue(scenario_, job_.seed);
  const GuestIds ids_{catalogue_};
  CommonKnowledge knowledge_;
  std::optional<Provisioning> provisioning_;
  std::map<std::string, std::unique_ptr<SimHost>> hosts_;
  std::map<std::string, std::shared_ptr<SimReplication>> replication_;
  std::vector<sim::Link*> links_;
  LimitMeter limits_{scenario_, links_, experiment_,
                     [this](const std::string& host) { return hosts_.at(host)->cpu_time(); }};
  SimLinkFaults link_faults_{scenario_.topology, links_};
  SimGuests guests_{scenario_, hosts_, link_faults_, experiment_};
  SimEdge edge_{scenario_, hosts_, link_faults_};
  SimFencing fencing_{scenario_, world_, hosts_, guests_, experiment_};
  SimBuckets buckets_{scenario_, ids_, world_, hosts_, experiment_.replication(), job_.seed};
  SimReleases releases_{{scenario_, world_, hosts_, links_, guests_, fencing_, experiment_,
                         [this](const std::string& host) -> MemorySystem& { return provisioning_->system(host); }}};
  SimAvailability availability_{scenario_, hosts_, link_faults_, fencing_, experiment_};
  Player player_{{scenario_, ids_, *this, experiment_, tracker_, sim::first_day}, job_.seed};
  Review review_{{scenario_, ids_, *this, experiment_, tracker_, sim::first_day}};
  std::optional<SimFaults> faults_;
  std::set<std::string> failed_;
  std::size_t faults_to_come_ = 0, ticks_ = 0;
  std::optional<TimePoint> settled_at_;
  double progress_at_ = 0;
  Resident resident_;
};

}  // namespace

bool has_simulator() { return true; }

reports::Result run_simulated(const Job& job, const OnProgress& on_progress) {
  security::ignore_machine_settings();
  security::share_checks = true;
  keep_freed_memory();
  if (is_fleet(job.scenario)) avoid_huge_pages();
  return Simulation(job, on_progress).run();
}

}  // namespace dwcp::scenarios
