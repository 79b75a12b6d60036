#include "cli/import/live_fleet.hpp"

#include <unistd.h>

#include <cmath>
#include <future>
#include <iostream>

#include "cli/agent/api_client.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

class LiveFleetReader {
 public:
  explicit LiveFleetReader(const std::string& socket) : socket_(socket), client_(socket) {}

  importer::Fleet read(LiveMeasurements measure, const importer::Options& options) {
    fleet_.sources = {"the cluster"};
    const auto state = client_.ask(v1::get_state());
    for (const v1::Host& host : state.hosts) read_host(host);
    for (const node::ClusterGuest& guest : state.guests) {
      if (guest.state == node::Running::off && !options.powered_off)
        fleet_.note("skipped VMs that are not running (--powered-off)", guest.name);
      else if (guest.memory == Bytes(0) || !alive_.contains(guest.host))
        fleet_.note("skipped VMs whose host does not report them", guest.name);
      else
        read_guest(guest);
    }
    if (fleet_.vms.empty())
      throw Error(Errc::bad_value, "the cluster has no running guest; start one, or pass --powered-off");
    const auto rules = client_.ask(v1::list_rules());
    for (const v1::Rule& rule : rules.items) fleet_.rules.push_back(rule.rule);
    if (measure.guests) sample_guests();
    if (measure.paths)
      for (const auto& [index, uuid] : running_) probe_paths(uuid, fleet_.vms[index].host);
    read_paths((measure.paths ? client_.ask(v1::get_state()) : state).paths, options);
    if (!measure.paths) fleet_.note("unused paths were not measured (--measure)");
    return std::move(fleet_);
  }

 private:
  template <class T>
  static std::optional<T> positive(T value) {
    return value > T(0) ? std::optional(value) : std::nullopt;
  }

  void read_host(const v1::Host& known) {
    if (known.state == node::Presence::dead) return fleet_.note("skipped dead hosts", known.name);
    const node::HostFigures& figures = known.figures;
    importer::FleetHost& host = fleet_.host(*alive_.insert(known.name).first);
    host.site = importer::identifier(figures.place.site);
    host.rack = importer::identifier(figures.place.rack);
    host.cores = positive(figures.processors.value_or(0));
    host.port = positive(figures.wires.port.value_or(BitRate(0)));
    host.uplink = positive(figures.wires.uplink.value_or(BitRate(0)));
    host.memory = figures.memory_free;
    host.labels = figures.place.has;
    host.closed = !figures.takes_guests;
    if (host.closed) fleet_.note("hosts in maintenance mode accept no VMs", host.name);
  }

  void read_guest(const node::ClusterGuest& guest) {
    importer::FleetVm vm;
    vm.name = guest.name;
    vm.host = guest.host;
    vm.memory = guest.memory;
    vm.vcpus = positive(guest.vcpus);
    vm.protect = guest.restarts;
    if (auto& memory = fleet_.host(vm.host).memory; memory && guest.state != node::Running::off) *memory += vm.memory;
    if (guest.state == node::Running::running) running_.emplace_back(fleet_.vms.size(), guest.uuid);
    fleet_.add(std::move(vm));
  }

  void note_failure(const Error& error, const std::string& subject) {
    if (error.code() == make_error_code(Errc::cancelled)) throw Error(Errc::cancelled, error.detail());
    fleet_.note("a measurement failed (" + error.detail() + ")", subject);
  }

  // Each sample takes a second, so several are taken at once.
  void sample_guests() {
    constexpr std::size_t at_once = 8;
    if (::isatty(STDERR_FILENO) == 1) std::cerr << "dwcp: sampling " << running_.size() << " guests\n";
    for (std::size_t first = 0; first < running_.size(); first += at_once) {
      std::vector<std::future<v1::Forecast>> samples;
      for (std::size_t i = first; i < std::min(first + at_once, running_.size()); ++i)
        samples.push_back(std::async(std::launch::async, [this, i]() -> v1::Forecast {
          return ApiClient(socket_).ask(v1::get_forecast(running_[i].second));
        }));
      for (std::size_t i = 0; i < samples.size(); ++i) take_sample(samples[i], fleet_.vms[running_[first + i].first]);
    }
  }

  void take_sample(std::future<v1::Forecast>& sample, importer::FleetVm& vm) {
    try {
      const v1::Forecast forecast = sample.get();
      if (forecast.writes) vm.dirty_rate = forecast.writes;
      if (vm.dirty_rate == BitRate(0))
        fleet_.note("assumed that VMs that wrote nothing during their short sample are idle", vm.name);
      if (const double ratio = forecast.memory_shrinks_to.value_or(0); ratio > 0)
        vm.content = scenario_content(forecast.memory_blank.value_or(0), ratio);
    } catch (const Error& error) {
      note_failure(error, vm.name);
    }
  }

  // One path from the guest's host into each site. Probes run in turn, since paths may share a link.
  void probe_paths(const std::string& uuid, const std::string& host) {
    for (const std::string& peer : alive_) {
      if (peer == host || !probed_.emplace(host, fleet_.host(peer).site).second) continue;
      std::cerr << "dwcp: probing the path from " << printable(host) << " to " << printable(peer) << '\n';
      v1::ForecastOptions path;
      path.order.to = peer;
      try {
        client_.ask(v1::probe_forecast(uuid).where(path));
      } catch (const Error& error) {
        note_failure(error, host);
      }
    }
  }

  // The best that any path over the link achieved. `crossings`: how often a round trip passes such a link.
  static void learn(importer::FleetLink& link, const node::ClusterPath& path, int crossings) {
    constexpr double header_overhead = 1.04;
    const auto kilobits = static_cast<std::uint64_t>(static_cast<double>(path.rate.value) * header_overhead / 1000);
    if (kilobits > 0) link.rate = std::max(link.rate.value_or(BitRate(0)), BitRate(1000 * kilobits));
    const Duration delay = std::chrono::ceil<std::chrono::microseconds>(path.rtt / crossings);
    if (delay > Duration(0)) link.delay = std::min(link.delay.value_or(delay), delay);
  }

  void read_paths(const std::vector<node::ClusterPath>& paths, const importer::Options& options) {
    const auto site_of = [&](const std::string& host) {
      const std::string& site = fleet_.host(host).site;
      return site.empty() ? importer::default_site : site;
    };
    std::map<std::string, importer::FleetLink> ports;
    std::map<std::pair<std::string, std::string>, importer::FleetLink> wans;
    for (const node::ClusterPath& path : paths) {
      const std::string from = path.from, to = path.to;
      if (!alive_.contains(from) || !alive_.contains(to)) continue;
      if (site_of(from) != site_of(to))
        learn(wans[std::minmax(site_of(from), site_of(to))], path, 2);
      else
        for (const std::string& host : {from, to}) learn(ports[host], path, 4);
    }
    std::set<std::string> sites;
    for (const std::string& name : alive_) {
      sites.insert(site_of(name));
      importer::FleetHost& host = fleet_.host(name);
      host.port_delay = ports[name].delay;
      if (!host.port && !options.port_rate && (host.port = ports[name].rate))
        fleet_.note("port rates are the measured throughput, which may be below the link's speed (--port-rate)", name);
    }
    for (const std::string& a : sites)
      for (const std::string& b : sites)
        if (a < b) fleet_.add(importer::FleetLink{a, b, wans[{a, b}].rate, wans[{a, b}].delay, true});
  }

  const std::string socket_;
  ApiClient client_;
  std::vector<std::pair<std::size_t, std::string>> running_;  // the index in the fleet's VMs, and the UUID
  importer::Fleet fleet_;
  std::set<std::string> alive_;
  std::set<std::pair<std::string, std::string>> probed_;  // host and site
};

}  // namespace

importer::Fleet read_live_fleet(const std::string& socket, LiveMeasurements measure, const importer::Options& options) {
  return LiveFleetReader(socket).read(measure, options);
}

}  // namespace dwcp::cli
