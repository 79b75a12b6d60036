// The migrations that dwcp completed in a run, again with QEMU alone: same guests, links, destinations and concurrency.
#include <list>

#include "scenarios/format/paths.hpp"
#include "scenarios/runner/experiment.hpp"
#include "scenarios/runner/guests.hpp"
#include "scenarios/runner/qemu_migration.hpp"
#include "scenarios/runner/sim_network.hpp"
#include "scenarios/runner/traffic.hpp"

namespace dwcp::scenarios {
namespace {

using reports::MigrationResult;

constexpr std::uint16_t qemu_port = 49'152;
constexpr Duration qemu_time_max = std::chrono::weeks(4);

Scenario at_fleet_fidelity(Scenario scenario) {
  scenario.fidelity = Fidelity::fleet;
  for (auto& [name, host] : scenario.topology.hosts) host.rdma = false;
  scenario.duration = qemu_time_max;  // cross traffic lasts as long as QEMU needs
  return scenario;
}

// The most migrations of plans that ran at once: in all, and from one host.
struct Concurrency {
  unsigned total = 1, per_source = 1;

  explicit Concurrency(const std::vector<MigrationResult>& migrations) {
    std::multimap<Duration, std::pair<int, std::string_view>> steps;
    for (const MigrationResult& m : migrations)
      if (m.waited) {
        steps.emplace(m.started, std::pair(1, std::string_view(m.from)));
        steps.emplace(m.started + m.total_time, std::pair(-1, std::string_view(m.from)));
      }
    int all = 0;
    std::map<std::string_view, int> by_source;
    for (const auto& [time, step] : steps) {
      total = std::max(total, static_cast<unsigned>(std::max(0, all += step.first)));
      per_source = std::max(per_source, static_cast<unsigned>(std::max(0, by_source[step.second] += step.first)));
    }
  }
};

class QemuWorld {
 public:
  QemuWorld(const Job& job, const reports::Result& ours, const QemuMethod& method)
      : scenario_(at_fleet_fidelity(job.scenario)),
        seed_(job.seed),
        method_(method),
        limits_(ours.migrations),
        world_({.seed = job.seed, .mtu = scenario_.topology.mtu, .fidelity = sim::Fidelity::flow, .tcp = {}}),
        ours_(ours.migrations) {}
  ~QemuWorld() {
    for (const auto& program : world_.programs()) program->kill();
  }
  QemuWorld(const QemuWorld&) = delete;
  QemuWorld& operator=(const QemuWorld&) = delete;

  reports::Result run() {
    build();
    for (std::size_t i = 0; i < ours_.size(); ++i) {
      const MigrationResult& m = ours_[i];
      MigrationResult& theirs = result_.migrations.emplace_back();
      std::tie(theirs.vm, theirs.from, theirs.to) = std::tie(m.vm, m.from, m.to);
      theirs.downtime_wanted = m.downtime_wanted;
      theirs.outcome = m.outcome == "completed" ? "unfinished" : "not_begun";
      if (m.outcome != "completed") continue;
      waiting_.push_back(i);
      world_.at(TimePoint(requested(m)), [this] { start_due(); });
    }
    world_.run_until([this] { return waiting_.empty() && moving_.empty(); }, TimePoint(qemu_time_max));
    for (const auto& program : world_.programs()) program->rethrow_failure();
    add_metrics();
    return std::move(result_);
  }

 private:
  static Duration requested(const MigrationResult& m) { return m.started - m.waited.value_or(Duration(0)); }

  void build() {
    for (const auto& [name, host] : scenario_.topology.hosts)
      hosts_[name] = &world_.start(world_.add_host(name, machine_options(scenario_, host)), name + "/qemu",
                                   [](platform::Platform& platform) { return serve_qemu(platform, qemu_port); });
    const auto machine = [this](const std::string& host) -> sim::Machine& { return hosts_.at(host)->machine(); };
    links_ = add_network(world_, scenario_.topology, machine);
    start_traffic(world_, scenario_, links_, machine);
    for (std::size_t i = 0; i < links_.size(); ++i)
      follow_trace(world_, scenario_.topology.links[i], *links_[i], [](BitRate) {});
  }

  // The next one is that of the least busy source. A VM's migrations stay in their order.
  void start_due() {
    for (;;) {
      auto next = waiting_.end();
      std::set<std::string_view> seen;
      for (auto it = waiting_.begin(); it != waiting_.end(); ++it) {
        const MigrationResult& m = ours_[*it];
        if (!seen.insert(m.vm).second || moving_.contains(m.vm) || TimePoint(requested(m)) > world_.now()) continue;
        if (m.waited && (moving_.size() >= limits_.total || outgoing_[m.from] >= limits_.per_source)) continue;
        if (next == waiting_.end() || outgoing_[m.from] < outgoing_[ours_[*next].from]) next = it;
      }
      if (next == waiting_.end()) return;
      start(result_.migrations[*next]);
      waiting_.erase(next);
    }
  }

  void start(MigrationResult& m) {
    m.started = world_.now().time_since_epoch();
    moving_.insert(m.vm);
    ++outgoing_[m.from];
    hosts_.at(m.from)->spawn([this, &m](platform::Platform& platform) -> Task<void> {
      QemuOrder order = order_for(m);
      co_await migrate_with_qemu(platform, std::move(order), m);
      moving_.erase(m.vm);
      --outgoing_[m.from];
      world_.at(world_.now(), [this] { start_due(); });
    });
  }

  QemuOrder order_for(const MigrationResult& m) const {
    const Topology& topology = scenario_.topology;
    const std::vector<Path> paths = paths_between(topology, m.from, m.to);
    const Path& best = *std::ranges::max_element(paths, {}, [&](const Path& path) { return rate_of(topology, path); });
    const model::HostOptions defaults;
    QemuOrder order{catalogue_.at(VmId(m.vm)),
                    seed_,
                    world_.endpoint(hosts_.at(m.to)->machine(), *links_[best.last()], qemu_port),
                    method_,
                    topology.hosts.at(m.to).setup.value_or(defaults.setup_time),
                    topology.hosts.at(m.to).switchover.value_or(defaults.load_time)};
    for (const auto& [name, disk] : scenario_.vms.at(m.vm).disks) {
      if (disk.shared && storage_domain(topology, m.from) == storage_domain(topology, m.to)) continue;
      order.disks += Bytes(static_cast<std::uint64_t>(static_cast<double>(disk.size.value) * disk.filled.value));
      order.disk_writes +=
          BitRate(static_cast<std::uint64_t>(8 * disk.writes * static_cast<double>(disk.write_size.value)));
    }
    return order;
  }

  void add_metrics() {
    add_migration_metrics(result_);
    std::size_t left = 0, failed = 0;
    Duration last{0};
    for (std::size_t i = 0; i < ours_.size(); ++i) {
      const MigrationResult& m = result_.migrations[i];
      failed += m.outcome != "completed" && m.outcome != "not_begun";
      if (!ours_[i].waited || m.outcome != "completed") continue;
      ++left;
      last = std::max(last, m.started + m.total_time - requested(ours_[i]));
    }
    if (failed > 0) result_.reason = std::to_string(failed) + " of its migrations did not converge";
    if (left == 0) return;
    result_.metrics["evacuation.finished"] = static_cast<double>(left);
    result_.metrics["evacuation.last_s"] = to_seconds(last);
  }

  const Scenario scenario_;
  const std::uint64_t seed_;
  const QemuMethod method_;
  const Concurrency limits_;
  const model::Catalogue catalogue_ = make_catalogue(scenario_, seed_);
  sim::World world_;
  std::map<std::string, sim::Program*> hosts_;
  std::vector<sim::Link*> links_;
  const std::vector<MigrationResult>& ours_;
  reports::Result result_;  // its migrations correspond to ours_
  std::list<std::size_t> waiting_;
  std::set<std::string> moving_;
  std::map<std::string, unsigned> outgoing_;
};

}  // namespace

reports::Result run_with_qemu(const Job& job, const reports::Result& ours, const QemuMethod& method) {
  return QemuWorld(job, ours, method).run();
}

}  // namespace dwcp::scenarios
