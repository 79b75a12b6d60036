#include "scenarios/format/metrics.hpp"

#include <algorithm>

#include "config/shape.hpp"

namespace dwcp::scenarios {

const std::vector<MetricInfo>& all_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"migrations.completed", "Migrations after which the VM runs at the destination."},
      {"migrations.aggregate_goodput_bps",
       "Unique bytes of completed migrations over the time from the first start to the last end. Only if no host is "
       "both source and destination."},
      {"migrations.cut_share",
       "`migrations.aggregate_goodput_bps` as a share of the combined link capacity between sources and destinations."},
      {"migrations.rolled_back", "Migrations after which the VM still runs at the source."},
      {"migrations.unfinished", "Migrations that were in progress when the run ended."},
      {"migrations.not_begun", "Requested migrations that never reached an agent."},
      {"migrations.late", "Migrations that missed their policy's `within` deadline."},
      {"migrations.over_downtime", "Completed migrations whose downtime exceeded their policy's limit."},
      {"forecast.time_coverage",
       "Share of the migrations whose total time was within the forecast's 90 % interval; needs five forecasts."},
      {"forecast.downtime_coverage", "The same for downtime."},
      {"forecast.wire_coverage", "The same for bytes on the wire."},
      {"qemu.speedup", "With `versus: qemu`: the time of QEMU's faster method over dwcp's, if both moved all VMs."},
      {"evacuation.finished", "VMs that evacuations moved."},
      {"evacuation.left_behind",
       "VMs that evacuations failed to move: no host had capacity, or the migration rolled back."},
      {"evacuation.late", "VMs that left after the `by` deadline."},
      {"evacuation.last_s",
       "Time from the start of an evacuation until its last VM left; maximum over all evacuations."},
      {"staging.switchover_s", "Time from a switchover request until the VM ran at its destination; maximum."},
      {"staging.first_pass_s", "Duration of a staged VM's first copy; maximum."},
      {"staging.bytes_wire", "Bytes that completed, staged migrations sent before their switchover."},
      {"requests.refused", "Events that the agents refused, or that did not finish."},
      {"vms.running", "VMs that run at the end."},
      {"hosts.fenced", "How often a fence device or a watchdog stopped a host."},
      {"restarts.completed", "VMs with `protect` that started elsewhere after their host was lost."},
      {"restarts.slowest_s",
       "Time from the confirmed loss of a host until its VM ran again; maximum over all restarts."},
      {"slo.availability",
       "Availability of all VMs by `dwcp slo`. This and the following need `agent.history.enabled`."},
      {"slo.pause_s", "Migration pauses, summed over the VMs."},
      {"slo.outage_s", "Outages, summed over the VMs."},
      {"slo.unknown_s", "Unobserved time, summed over the VMs."},
      {"slo.incidents", "Incidents."},
      {"slo.open_incidents", "Incidents that had not ended with the run."},
      {"slo.mttd_s", "Mean time to detect an incident."},
      {"slo.mttr_s", "Mean time to recover from an incident."},
      {"slo.true_downtime_s", "The time that VMs really did not run, including shutdowns."},
      {"slo.error_s", "The longest stretch of a timeline that contradicts the simulator."},
      {"evidence.findings", "Findings of `dwcp evidence`."},
      {"cache.hit_ratio", "Share of the nonzero blocks that completed transfers found in content caches."},
      {"cache.damaged_bytes", "Cached blocks that failed verification, and were sent instead."},
      {"failovers.completed", "VMs that started from their replicas."},
      {"failover.recovery_s",
       "Time from the loss of a VM until it ran from its replica, including detection and fencing; maximum."},
      {"failover.data_loss_s", "Time from the first write that a failover lost until the VM stopped; maximum."},
      {"replication.rpo_misses", "How often the newest recovery point became older than the RPO."},
      {"replication.lag_s", "Age of the newest recovery point of a running VM; maximum."},
      {"replication.sent_bytes", "Encoded bytes of all recovery points, including first copies."},
      {"replication.points", "Recovery points that were committed."},
      {"replication.resyncs", "Comparisons by digests after change tracking was lost."},
      {"drills.passed", "Drills that passed."},
      {"drills.failed", "Drills that failed."},
      {"drill.recovery_s", "Time until the check of a drill passed; maximum."},
      {"drill.data_age_s", "Time from the first write that a drill's disks lack until its start; maximum."},
      {"rollout.completed", "1 if the last rollout has completed."},
      {"rollout.rolled_back", "1 if it was rolled back."},
      {"rollout.paused", "1 if it is paused."},
      {"rollout.stage", "The stage that it has reached, from 1."},
      {"rollout.hosts_rebooted", "Hosts that a hook has rebooted."},
      {"rollout.hosts_upgraded", "Hosts that have the release at the end."},
      {"rollout.duration_s", "Time until the last rollout paused or ended."},
      {"migration.total_time_s", "Time from request to end; maximum over all migrations."},
      {"migration.downtime_s", "Time for which the guest was paused; maximum over all migrations."},
      {"migration.rounds", "Passes over memory; maximum over all migrations."},
      {"migration.throttle_percent", "CPU time lost to throttling; maximum over all migrations."},
      {"migration.bytes_guest", "Memory read from the hypervisors, zero pages included."},
      {"migration.bytes_wire", "Bytes passed to the transport, including framing and retransmissions."},
      {"memory.wrong_pages", "Pages at the destination that differ from the source's at the switchover."},
      {"vms.lost", "VMs that no host can run at the end, or whose memory is damaged."},
      {"vms.doubled", "VMs that two hosts ran at the same instant."},
      {"amst.goodput_bps",
       "Bytes acknowledged, each counted once, over the time in which any migration transferred memory."},
      {"amst.link_utilisation",
       "Goodput as a share of the combined TCP payload capacity of the migrations' paths, at the link rates in effect "
       "at the time."},
      {"amst.bytes_resent", "Bytes handed to the transport a second time."},
      {"amst.resent_ratio", "Resent bytes as a share of all bytes passed to the transport."},
      {"amst.window_peak_bytes", "Peak unacknowledged bytes of one session."},
      {"hde.bytes_in", "Guest memory that was encoded."},
      {"hde.bytes_out", "Size after encoding."},
      {"hde.ratio", "`hde.bytes_in` divided by `hde.bytes_out`."},
      {"hde.class_bytes.zero", "Guest memory sent as zero pages."},
      {"hde.class_bytes.unchanged", "Guest memory sent as unchanged since it was last sent."},
      {"hde.class_bytes.delta", "Guest memory sent as deltas against the last version sent."},
      {"hde.class_bytes.lz4", "Guest memory compressed with LZ4."},
      {"hde.class_bytes.zstd", "Guest memory compressed with zstd."},
      {"hde.class_bytes.raw", "Guest memory sent uncompressed."},
      {"hde.class_bytes.disk", "Guest memory that the destination read from disk, wholly or in part."},
      {"hde.class_bytes_out.zero", "Encoded size of zero pages."},
      {"hde.class_bytes_out.unchanged", "Encoded size of unchanged pages."},
      {"hde.class_bytes_out.delta", "Encoded size of deltas."},
      {"hde.class_bytes_out.lz4", "Encoded size of LZ4 pages."},
      {"hde.class_bytes_out.zstd", "Encoded size of zstd pages."},
      {"hde.class_bytes_out.raw", "Encoded size of uncompressed pages."},
      {"hde.class_bytes_out.disk", "Size of page lookups, and of deltas against disk blocks."},
      {"edge.connected", "Edge hosts that every running core host sees as connected at the end."},
      {"edge.reconnect_s",
       "From the restart of a core agent until all reachable edge hosts have both uplinks; maximum."},
      {"edge.relayed_bytes", "Traffic that core hosts relayed between edge sites."},
      {"edge.bytes_per_day", "IP traffic of the busiest edge host in both directions, scaled from the run to one day."},
      {"agents.restarts", "Agents that were started again after a fault."},
      {"faults.injected", "Faults that took effect."},
      {"sim.events", "Events of the simulator."},
      {"sim.resident_slope_bytes_per_hour",
       "Growth of the simulation's resident memory per hour of virtual time, from the second hour on; not "
       "deterministic."},
      {"sim.events_per_second", "Simulator events per second of wall time; not deterministic."},
  };
  return metrics;
}

const std::vector<MetricInfo>& vm_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"migrations.completed", "Completed migrations of the VM."},
      {"migrations.rolled_back", "Rolled-back migrations of the VM."},
      {"migration.total_time_s", "Maximum over the VM's migrations."},
      {"migration.downtime_s", "Maximum over the VM's migrations."},
      {"migration.rounds", "Maximum over the VM's migrations."},
      {"migration.throttle_percent", "Maximum over the VM's migrations."},
      {"migration.bytes_guest", "Sum over the VM's migrations."},
      {"migration.bytes_wire", "Sum over the VM's migrations."},
      {"memory.wrong_pages", "Pages that differed at its destination."},
  };
  return metrics;
}

const std::vector<MetricInfo>& link_metrics() {
  static const std::vector<MetricInfo> metrics{
      {"link.bytes", "IP traffic on the link, in both directions."},
      {"link.utilisation", "Traffic in the busier direction, as a share of its capacity over the whole run."},
      {"link.peak_bps", "Peak one-second throughput in one direction."},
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
    return Failure(Errc::not_found, "'" + metric + "' is not available per VM or link" +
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
  return Failure(Errc::not_found, "unknown metric '" + std::string(name) + "'" +
                                      (guess.empty() ? "" : "; did you mean '" + guess + "'?"));
}

}  // namespace dwcp::scenarios
