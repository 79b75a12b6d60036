#include "scenarios/runner/live.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <map>

#include "scenarios/format/operations.hpp"
#include "scenarios/format/paths.hpp"
#include "scenarios/operator/player.hpp"
#include "scenarios/runner/engine_config.hpp"
#include "scenarios/runner/event_log.hpp"
#include "scenarios/runner/experiment.hpp"
#include "scenarios/runner/fault_plan.hpp"
#include "scenarios/runner/live_host.hpp"
#include "scenarios/runner/live_network.hpp"
#include "scenarios/runner/live_report.hpp"
#include "scenarios/runner/progress_meter.hpp"
#include "scenarios/runner/result_folder.hpp"

namespace dwcp::scenarios {
namespace {

constexpr int poll_interval_ms = 20;
constexpr Duration entering_limit = std::chrono::seconds(30);

// A host's process, seen from the conductor.
struct HostProcess {
  int pid = -1;
  LineChannel channel;
  bool entered = false, alive = false, ready = false, enabled = false;
  std::map<std::uint64_t, OnReply> calls = {};
};

class Conductor : private HostControl {
 public:
  Conductor(const Job& job, const OnProgress& on_progress)
      : job_(job),
        scenario_(job.scenario),
        on_progress_(on_progress),
        log_(job.folder / "events.jsonl"),
        experiment_(scenario_, scenario_.engine.session.send_window,
                    [this](const std::string& vm, const std::string&, const std::string& to) {
                      return wrong_pages_[{vm, to}];
                    }) {
    experiment_.keep_series(progress_);
  }

  ~Conductor() override {
    for (auto& [name, host] : hosts_) {
      if (host.pid <= 0) continue;
      kill(host.pid, SIGKILL);
      waitpid(host.pid, nullptr, 0);
    }
  }
  Conductor(const Conductor&) = delete;
  Conductor& operator=(const Conductor&) = delete;

  reports::Result run() {
    if (job_.network_namespaces && !scenario_.topology.switches.empty())
      throw Error(Errc::bad_scenario,
                  "topology.switches: --netns connects hosts directly; remove the switches, or run on loopback");
    provisioning_.check();
    fork_hosts();
    wait_until_entered();
    if (job_.network_namespaces) connect_namespaces(scenario_.topology, pids());
    for (const auto& [name, vm] : scenario_.vms) hosts_.at(vm.host).channel.send({{"do", "boot"}, {"vm", name}});
    for (const std::string& name : initial_members(scenario_)) start(hosts_.at(name));
    player_.begin();
    for (const FaultAction& fault : plan_faults(scenario_, job_.seed)) {
      ++faults_to_come_;
      at(fault.at, [this, fault] {
        --faults_to_come_;
        inject(fault);
      });
    }
    while (!over()) {
      do_what_is_due();
      hear();
      player_.poll();
      if (now() > scenario_.duration)
        experiment_.abort("the run did not finish within " + to_string(scenario_.duration));
      show_progress();
    }
    return conclude();
  }

 private:
  // ---- processes
  void fork_hosts() {
    const int parent = getpid();
    for (const auto& [name, host] : scenario_.topology.hosts) {
      int ends[2];
      if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        throw Error(Errc::out_of_budget, "cannot create a socket pair for host " + name);
      const int pid = fork();
      if (pid < 0) throw Error(Errc::out_of_budget, "cannot start a process for host " + name);
      if (pid == 0) {
        close(ends[0]);
        hosts_.clear();  // the conductor's ends to the others
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent) _exit(1);
        become(name, LineChannel(ends[1]));
      }
      close(ends[1]);
      hosts_.emplace(name, HostProcess{.pid = pid, .channel = LineChannel(ends[0])});
    }
  }

  [[noreturn]] void become(const std::string& name, LineChannel channel) {
    const int descriptor = dup(channel.descriptor());
    try {
      serve_live_host(job_, provisioning_, name, std::move(channel), began_ns_);
      _exit(0);
    } catch (const std::exception& error) {
      LineChannel(descriptor).send({{"is", "failed"}, {"why", error.what()}});
      _exit(1);
    }
  }

  void wait_until_entered() {
    const auto all = [&] { return std::ranges::all_of(hosts_, [](const auto& h) { return h.second.entered; }); };
    while (!all()) {
      hear();
      if (!failure_.empty()) throw Error(Errc::bad_configuration, failure_);
      if (now() > entering_limit) throw Error(Errc::timed_out, "the hosts' processes did not start");
    }
  }

  std::map<std::string, int> pids() const {
    std::map<std::string, int> found;
    for (const auto& [name, host] : hosts_) found[name] = host.pid;
    return found;
  }

  Provisioning::World provisioning_world() const {
    const auto address = [this](const std::string& host, std::size_t link) {
      return scenario_.topology.links[link].between.front() == host ? network_.ends[link].first
                                                                    : network_.ends[link].second;
    };
    const auto hardware = [](const std::string&) {
      return MemorySystem::Hardware{[] { return agent::native_system().time_of_day(); }};
    };
    return {address, hardware, job_.network_namespaces, network_.plain_api_port};
  }

  static void start(HostProcess& host, Json order = Json::object()) {
    order["do"] = "start";
    if (!host.alive) host.channel.send(order);
    host.alive = host.enabled = true;
  }

  static void stop(HostProcess& host) {
    if (host.alive) host.channel.send({{"do", "kill"}});
    host.alive = host.ready = false;
  }

  // ---- what is to happen
  Duration now() const override { return Duration(monotonic_ns() - began_ns_); }
  void at(Duration time, std::function<void()> then) override { due_.emplace(time, std::move(then)); }
  bool is_ready(const std::string& host) const override { return hosts_.at(host).ready; }
  void record(std::string_view name, platform::Fields fields) override {
    log_.add({TimePoint(now()), "world", name, std::move(fields)});
  }

  bool in_contact(const std::string& a, const std::string& b) const override {
    return is_ready(a) && is_ready(b) && (a == b || !paths_between(scenario_.topology, a, b).empty());
  }
  void call(const std::string& host, Call call, OnReply then) override {
    hosts_.at(host).calls[++last_call_] = std::move(then);
    hosts_.at(host).channel.send({{"do", "call"},
                                  {"number", last_call_},
                                  {"method", call.method},
                                  {"target", call.target},
                                  {"body", call.body},
                                  {"kind", call.kind}});
  }
  void enable_agent(const std::string& host, JoinTicket ticket) override {
    start(hosts_.at(host), {{"sponsor", ticket.sponsor}, {"token", ticket.token}});
  }
  void disable_agent(const std::string& host) override {
    hosts_.at(host).enabled = false;
    stop(hosts_.at(host));
  }
  void answer(HostProcess& host, std::uint64_t number, Reply reply) {
    if (auto call = host.calls.extract(number))
      at(now(), [then = std::move(call.mapped()), reply = std::move(reply)] { then(reply); });
  }

  void do_what_is_due() {
    while (!due_.empty() && due_.begin()->first <= now()) {
      const auto next = due_.extract(due_.begin());
      next.mapped()();
    }
  }

  void inject(const FaultAction& fault) {
    record("scenario.fault", {{"what", describe(fault, scenario_.topology)}});
    experiment_.fault_injected(now());
    if (const auto* end = std::get_if<EndProcess>(&fault.action)) stop(hosts_.at(end->host));
    if (const auto* begin = std::get_if<StartProcess>(&fault.action);
        begin && hosts_.at(begin->host).enabled && !hosts_.at(begin->host).alive) {
      start(hosts_.at(begin->host));
      experiment_.agent_restarted();
    }
  }

  // ---- what is said
  struct Said {
    std::string host;
    Json message;
  };

  void hear() {
    std::vector<pollfd> descriptors;
    for (const auto& [name, host] : hosts_) descriptors.push_back({host.channel.descriptor(), POLLIN, 0});
    poll(descriptors.data(), descriptors.size(), poll_interval_ms);
    // Guests' changes are told before the engine goes on, so what led to anything in the first pass is there in the
    // second: by time, everything up to the last of the first pass is in order and complete.
    const std::size_t from_first = gather();
    std::int64_t complete_until = 0;
    for (std::size_t i = 0; i < from_first; ++i) complete_until = std::max(complete_until, changes_[i].time.count());
    gather();
    std::ranges::stable_sort(changes_, {}, &GuestChange::time);
    std::size_t done = 0;
    for (; done < changes_.size() && changes_[done].time.count() <= complete_until; ++done)
      experiment_.guest_changed(changes_[done]);
    changes_.erase(changes_.begin(), changes_.begin() + static_cast<std::ptrdiff_t>(done));
  }

  // Returns how many changes of guests are kept now.
  std::size_t gather() {
    for (auto& [name, host] : hosts_) {
      for (const Json& message : host.channel.take()) take(name, host, message);
      if (host.channel.ended() && host.alive) {
        host.alive = false;
        experiment_.found("process", now(), "the process of host " + name + " ended");
        experiment_.abort("the process of host " + name + " ended");
      }
    }
    return changes_.size();
  }

  void take(const std::string& name, HostProcess& host, const Json& message) {
    const std::string what = message.at("is");
    if (what == "entered") host.entered = true;
    if (what == "record") {
      log_.add_line(message.at("line"));
      if (message.at("ready").get<bool>()) host.ready = host.alive;
    }
    if (what == "guest") {
      const std::string vm = message.at("vm");
      wrong_pages_[{vm, name}] = message.at("wrong_pages").get<std::vector<std::uint64_t>>();
      changes_.push_back({Duration(message.at("time_ns").get<std::int64_t>()), name, vm,
                          static_cast<migration::GuestState>(message.at("state").get<int>())});
    }
    if (what == "migration") tracker_.update(name, now(), update_from(message.at("update")));
    if (what == "reply") answer(host, message.at("number"), {message.at("status"), message.at("body")});
    if (what == "stopped") {
      host.ready = false;
      tracker_.agent_stopped(name);
      while (!host.calls.empty()) answer(host, host.calls.begin()->first, {});
    }
    if (what == "failed") {
      failure_ = message.at("why");
      experiment_.found("agent", now(), "the agent of " + name + " ended: " + failure_);
      experiment_.abort(failure_);
    }
  }

  bool over() {
    return experiment_.aborted() || (faults_to_come_ == 0 && !player_.is_busy() && changes_.empty() &&
                                     experiment_.settled() && player_.finish());
  }

  void show_progress() { on_progress_(meter_.measure(now(), to_seconds(now()))); }

  reports::Result conclude() {
    const Duration end = now();
    for (auto& [name, host] : hosts_) {
      host.channel.send({{"do", "quit"}});
      while (host.channel.receive()) continue;  // a host blocks while its channel is full
      waitpid(host.pid, nullptr, 0);
      host.pid = -1;
    }
    player_.conclude();
    experiment_.finish(end);
    reports::Result result = experiment_.result(end);
    if (!network_.shaped) {
      for (reports::MigrationResult& m : result.migrations) m.path_capacity = BitRate(0);
      result.metrics.erase("amst.link_utilisation");
    }
    result.wall_time_s = to_seconds(now());
    log_.close();
    if (job_.timeline) write_timeline(job_.folder, timeline_);
    return result;
  }

  const Job& job_;
  const Scenario& scenario_;
  const OnProgress& on_progress_;
  const std::int64_t began_ns_ = monotonic_ns();
  EventLog log_;
  std::map<std::pair<std::string, std::string>, std::vector<std::uint64_t>> wrong_pages_;  // by VM and host
  reports::Timeline timeline_{sample_interval};
  ProgressSeries progress_{timeline_};
  Experiment experiment_;
  std::map<std::string, HostProcess> hosts_;
  ProgressMeter meter_{scenario_, job_.seed, experiment_};
  MigrationTracker tracker_{experiment_};
  const GuestIds ids_{make_catalogue(scenario_, job_.seed)};
  const LiveNetwork network_ =
      job_.network_namespaces ? namespace_network(scenario_.topology) : loopback_network(scenario_.topology);
  Provisioning provisioning_{scenario_, job_.seed, provisioning_world()};  // each host's process inherits a copy
  std::uint64_t last_call_ = 0;
  std::vector<GuestChange> changes_;
  std::multimap<Duration, std::function<void()>> due_;  // by time, those of the same instant as they were asked for
  std::size_t faults_to_come_ = 0;
  Player player_{{scenario_, ids_, *this, experiment_, tracker_}, job_.seed};
  std::string failure_;
};

}  // namespace

void check_live(const Scenario& scenario) {
  if (scenario.fidelity != Fidelity::packet)
    throw Error(
        Errc::bad_scenario,
        scenario.file.string() + ": fidelity: a live world has real links; 'flow' and 'fleet' need 'world: sim'");
  if (!scenario.traffic.empty())
    throw Error(Errc::bad_scenario, scenario.file.string() + ": traffic: background traffic needs 'world: sim'");
  for (const Fault& fault : scenario.faults)
    if (!fault.as<KillFault>())
      throw Error(Errc::bad_scenario,
                  scenario.file.string() + ": faults: a live world supports only 'kill'; the others need 'world: sim'");
  for (const auto& [name, vm] : scenario.vms)
    if (!vm.disks.empty())
      throw Error(Errc::bad_scenario,
                  scenario.file.string() + ": vms." + name + ".disks: guest disks need 'world: sim'");
  for (const auto& [name, host] : scenario.topology.hosts) {
    const std::string at = scenario.file.string() + ": topology.hosts." + name;
    if (host.rdma)
      throw Error(Errc::bad_scenario,
                  at + ".rdma: a live world uses this machine's adapters; a simulated adapter needs 'world: sim'");
    if (host.sync)
      throw Error(Errc::bad_scenario,
                  at + ".sync: a live world uses this machine's disks; a simulated sync latency needs 'world: sim'");
  }
}

reports::Result run_live(const Job& job, const OnProgress& on_progress) { return Conductor(job, on_progress).run(); }

}  // namespace dwcp::scenarios
