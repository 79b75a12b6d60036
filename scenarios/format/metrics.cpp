#include "scenarios/format/metrics.hpp"

#include <algorithm>

#include "config/shape.hpp"

namespace dwcp::scenarios {

const std::vector<MetricInfo>& all_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"migrations.completed", "Migrations after which the VM runs at the destination."},
      {"migrations.aggregate_goodput_bps",
       "What completed migrations carried, each byte once, from the first one's begin to the last one's end; where no "
       "host is both source and destination."},
      {"migrations.cut_share",
       "`migrations.aggregate_goodput_bps` as a share of what the links between their hosts can carry at once."},
      {"migrations.rolled_back", "Migrations after which the VM runs on at the source."},
      {"migrations.unfinished", "Migrations that were under way when the run ended."},
      {"migrations.not_begun", "Migrations that were asked for, and of which no agent ever heard."},
      {"migrations.late", "Migrations that were not over `within` the time that their policy says."},
      {"evacuation.finished", "VMs that evacuations moved."},
      {"evacuation.left_behind",
       "VMs that evacuations were to move, and that are where they were: no host had room, or they came back."},
      {"evacuation.late", "VMs that left after the time that `by` says."},
      {"evacuation.last_s", "From an evacuation's begin until the last VM had left; the longest of all."},
      {"requests.refused", "Events that the agents refused, or that did not finish."},
      {"vms.running", "VMs that run at the end."},
      {"hosts.fenced", "How often a fence device or a watchdog stopped a host."},
      {"restarts.completed", "VMs with `protect` that started elsewhere after their host was lost."},
      {"restarts.slowest_s", "From the confirmation that its host is lost until a VM ran again; the longest of all."},
      {"migration.total_time_s", "From the request to the end; the longest of all migrations."},
      {"migration.downtime_s", "How long the guest did not run; the longest of all migrations."},
      {"migration.rounds", "Passes over the memory; the most of all migrations."},
      {"migration.throttle_percent", "Processor time that the guest lost; the most of all migrations."},
      {"migration.bytes_guest", "Memory read from the hypervisors, zero pages included."},
      {"migration.bytes_wire", "What was handed to the transport, framing and resent bytes included."},
      {"memory.wrong_pages", "Pages at the destination that differ from the source's at the switchover."},
      {"vms.lost", "VMs that no host can run at the end, or whose memory is not whole."},
      {"vms.doubled", "VMs that two hosts ran at the same instant."},
      {"amst.goodput_bps",
       "Bytes acknowledged, each counted once, over the time in which any migration transferred memory."},
      {"amst.link_utilisation",
       "That goodput as a share of what the paths of those migrations carry together as TCP payload, at the rates that "
       "their links have at the time."},
      {"amst.bytes_resent", "Bytes handed to the transport a second time."},
      {"amst.resent_ratio", "The same as a share of all bytes handed to it."},
      {"amst.window_peak_bytes", "Most bytes of one session that were sent and not acknowledged."},
      {"hde.bytes_in", "Guest memory that was encoded."},
      {"hde.bytes_out", "What it was encoded into."},
      {"hde.ratio", "The first divided by the second."},
      {"hde.class_bytes.zero", "Guest memory sent as zero pages."},
      {"hde.class_bytes.unchanged", "Guest memory sent as unchanged since it was last sent."},
      {"hde.class_bytes.delta", "Guest memory sent as the difference to what was last sent."},
      {"hde.class_bytes.lz4", "Guest memory compressed with LZ4."},
      {"hde.class_bytes.zstd", "Guest memory compressed with zstd."},
      {"hde.class_bytes.raw", "Guest memory sent as it is."},
      {"hde.class_bytes_out.zero", "What zero pages became."},
      {"hde.class_bytes_out.unchanged", "What unchanged pages became."},
      {"hde.class_bytes_out.delta", "What deltas became."},
      {"hde.class_bytes_out.lz4", "What pages compressed with LZ4 became."},
      {"hde.class_bytes_out.zstd", "What pages compressed with zstd became."},
      {"hde.class_bytes_out.raw", "What pages sent as they are became."},
      {"agents.restarts", "Agents that were started again after a fault."},
      {"faults.injected", "Faults that took effect."},
      {"sim.events", "Events of the simulator."},
      {"sim.resident_slope_bytes_per_hour",
       "Growth of the simulation's resident memory per hour of virtual time, from the second hour on; not the same on "
       "every run."},
      {"sim.events_per_second", "The same per second of wall time; not the same on every run."},
  };
  return metrics;
}

const std::vector<MetricInfo>& vm_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"migrations.completed", "How often it moved."},
      {"migrations.rolled_back", "How often it came back."},
      {"migration.total_time_s", "The longest of its migrations."},
      {"migration.downtime_s", "The longest of its migrations."},
      {"migration.rounds", "The most of its migrations."},
      {"migration.throttle_percent", "The most of its migrations."},
      {"migration.bytes_guest", "Of all its migrations."},
      {"migration.bytes_wire", "Of all its migrations."},
      {"memory.wrong_pages", "Pages that differed at its destination."},
  };
  return metrics;
}

const std::vector<MetricInfo>& link_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"link.bytes", "IP packets that it carried, both ways."},
      {"link.utilisation", "What its busier direction carried, as a share of what it could in the whole run."},
      {"link.peak_bps", "The most that one direction carried in a second."},
      {"link.loss", "Packets lost on it, as a share of those sent."},
  };
  return metrics;
}

Result<void> check_metric_of(std::string_view name, const Scenario& scenario) {
  const std::string metric(name.substr(0, name.find(" of "))), whose(name.substr(name.find(" of ") + 4));
  const auto has = [&](const std::vector<MetricInfo>& metrics) {
    return std::ranges::find(metrics, metric, &MetricInfo::name) != metrics.end();
  };
  std::vector<std::string> known;
  if (has(vm_metrics())) {
    for (const auto& [vm, described] : scenario.vms) known.push_back(vm);
  } else if (has(link_metrics())) {
    for (const Link& link : scenario.topology.links) known.push_back(link.name);
  } else {
    std::vector<std::string> names;
    for (const auto* metrics : {&vm_metrics(), &link_metrics()})
      for (const MetricInfo& one : *metrics) names.emplace_back(one.name);
    const std::string guess = nearest(metric, names);
    return Failure(Errc::not_found, "'" + metric + "' is told of no single VM or link" +
                                        (guess.empty() ? "" : "; did you mean '" + guess + "'?"));
  }
  if (std::ranges::find(known, whose) != known.end()) return {};
  const std::string guess = nearest(whose, known);
  return Failure(Errc::not_found, "there is no " + std::string(has(vm_metrics()) ? "VM" : "link") + " '" + whose + "'" +
                                      (guess.empty() ? "" : "; did you mean '" + guess + "'?"));
}

Result<void> check_metric(std::string_view name) {
  std::vector<std::string> names;
  for (const MetricInfo& metric : all_metrics()) {
    names.emplace_back(metric.name);
    if (metric.name == name) return {};
    if (!name.starts_with(metric.name)) continue;
    const std::string_view figure = name.substr(metric.name.size());
    if (figure == ".p50" || figure == ".p90" || figure == ".p99" || figure == ".max") return {};
  }
  const std::string guess = nearest(std::string(name), names);
  return Failure(Errc::not_found, "no run yields the metric '" + std::string(name) + "'" +
                                      (guess.empty() ? "" : "; did you mean '" + guess + "'?"));
}

}  // namespace dwcp::scenarios
