#include "cli/import/live_fleet.hpp"

#include <cmath>
#include <iostream>

#include "cli/agent/api_client.hpp"
#include "cli/agent/plan_scenario.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

class LiveFleetReader {
 public:
  explicit LiveFleetReader(const std::string& socket) : client_(socket) {}

  importer::Fleet read(bool measure, const importer::Options& options) {
    fleet_.sources = {"the cluster"};
    const OrderedJson state = client_.ask("GET", "/v1/state");
    for (const OrderedJson& host : state.at("hosts")) read_host(host);
    for (const OrderedJson& guest : state.at("guests")) {
      if (text(guest, "state") == "off" && !options.powered_off)
        fleet_.note("skipped VMs that are not running (--powered-off)", text(guest, "name"));
      else if (number(guest, "memory_bytes") == 0 || !alive_.contains(text(guest, "host")))
        fleet_.note("skipped VMs whose host does not report them", text(guest, "name"));
      else
        read_guest(guest, measure);
    }
    if (fleet_.vms.empty())
      throw Error(Errc::bad_value, "the cluster has no running guest; start one, or pass --powered-off");
    for (const OrderedJson& rule : client_.ask("GET", "/v1/rules").value("rules", OrderedJson::array()))
      fleet_.rules.push_back(text(rule, "rule"));
    read_paths((measure ? client_.ask("GET", "/v1/state") : state).at("paths"), options);
    if (!measure) fleet_.note("guests and unused paths were not measured (--measure)");
    return std::move(fleet_);
  }

 private:
  // Unknown values are null, or absent from older agents.
  static std::string text(const OrderedJson& object, const char* key) {
    return object.contains(key) && object[key].is_string() ? object[key].get<std::string>() : "";
  }
  static double number(const OrderedJson& object, const char* key) {
    return object.contains(key) && object[key].is_number() ? std::clamp(object[key].get<double>(), 0.0, 1e15) : 0;
  }
  template <class T>
  static std::optional<T> positive(const OrderedJson& object, const char* key) {
    const auto value = static_cast<std::uint64_t>(number(object, key));
    return value > 0 ? std::optional(T(value)) : std::nullopt;
  }

  void read_host(const OrderedJson& json) {
    if (text(json, "state") == "dead") return fleet_.note("skipped dead hosts", text(json, "name"));
    importer::FleetHost& host = fleet_.host(*alive_.insert(text(json, "name")).first);
    host.site = importer::identifier(text(json, "site"));
    host.rack = importer::identifier(text(json, "rack"));
    host.cores = positive<unsigned>(json, "processors");
    host.port = positive<BitRate>(json, "port_bps");
    host.uplink = positive<BitRate>(json, "uplink_bps");
    if (json.value("memory_free_bytes", OrderedJson()).is_number())
      host.memory = positive<Bytes>(json, "memory_free_bytes").value_or(Bytes(0));
    for (const OrderedJson& label : json.value("has", OrderedJson())) host.labels.push_back(label.get<std::string>());
    if (json.value("takes_guests", OrderedJson()) == false)
      fleet_.note("closed hosts accept guests in the scenario; add 'close' events", host.name);
  }

  void read_guest(const OrderedJson& json, bool measure) {
    importer::FleetVm vm;
    vm.name = text(json, "name");
    vm.host = text(json, "host");
    vm.memory = positive<Bytes>(json, "memory_bytes").value_or(Bytes(0));
    vm.vcpus = positive<unsigned>(json, "vcpus");
    vm.protect = json.value("protected", OrderedJson()) == true;
    if (auto& memory = fleet_.host(vm.host).memory; memory && text(json, "state") != "off") *memory += vm.memory;
    if (measure && text(json, "state") == "running") measure_guest(text(json, "uuid"), vm);
    fleet_.add(std::move(vm));
  }

  // Also probes one path from the guest's host into each site. Probes run in turn, since paths may share a link.
  void measure_guest(const std::string& uuid, importer::FleetVm& vm) {
    std::cerr << "dwcp: measuring " << printable(vm.name) << '\n';
    const std::string target = "/v1/guests/" + segment(uuid) + "/forecast";
    try {
      OrderedJson forecast;
      for (const std::string& peer : alive_)
        if (peer != vm.host && probed_.emplace(vm.host, fleet_.host(peer).site).second)
          forecast = client_.ask("POST", target + "?to=" + segment(peer));
      if (forecast.is_null()) forecast = client_.ask("GET", target);
      if (forecast["writes_bps"].is_number())
        vm.dirty_rate = positive<BitRate>(forecast, "writes_bps").value_or(BitRate(0));
      if (vm.dirty_rate == BitRate(0))
        fleet_.note("VMs that wrote nothing during their short sample are idle", vm.name);
      if (const double ratio = number(forecast, "memory_shrinks_to"); ratio > 0)
        vm.content = scenario_content(number(forecast, "memory_blank"), ratio);
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) throw;
      fleet_.note("a measurement failed (" + error.detail() + ")", vm.name);
    }
  }

  // The best that any path over the link achieved. `crossings`: how often a round trip passes such a link.
  static void learn(importer::FleetLink& link, const OrderedJson& path, int crossings) {
    constexpr double header_overhead = 1.04;
    const auto kilobits = static_cast<std::uint64_t>(number(path, "rate_bps") * header_overhead / 1000);
    if (kilobits > 0) link.rate = std::max(link.rate.value_or(BitRate(0)), BitRate(1000 * kilobits));
    const Duration delay =
        std::chrono::ceil<std::chrono::microseconds>(from_seconds(number(path, "rtt_s") / crossings));
    if (delay > Duration(0)) link.delay = std::min(link.delay.value_or(delay), delay);
  }

  void read_paths(const OrderedJson& paths, const importer::Options& options) {
    const auto site_of = [&](const std::string& host) {
      const std::string& site = fleet_.host(host).site;
      return site.empty() ? importer::default_site : site;
    };
    std::map<std::string, importer::FleetLink> ports;
    std::map<std::pair<std::string, std::string>, importer::FleetLink> wans;
    for (const OrderedJson& path : paths) {
      const std::string from = text(path, "from"), to = text(path, "to");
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

  ApiClient client_;
  importer::Fleet fleet_;
  std::set<std::string> alive_;
  std::set<std::pair<std::string, std::string>> probed_;  // host and site
};

}  // namespace

importer::Fleet read_live_fleet(const std::string& socket, bool measure, const importer::Options& options) {
  return LiveFleetReader(socket).read(measure, options);
}

}  // namespace dwcp::cli
