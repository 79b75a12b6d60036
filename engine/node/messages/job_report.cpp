// Fills the messages of report.hpp from a job.
#include "engine/node/messages/control_reply.hpp"
#include "engine/node/messages/report.hpp"

namespace dwcp::node::messages {

Progress progress_of(const migration::Progress& progress) {
  Progress message{.phase = progress.phase,
                   .round = progress.round,
                   .bytes_sent = progress.sent,
                   .bytes_remaining = progress.remaining,
                   .bytes_wire = progress.wire,
                   .disk_bytes_total = progress.disk_total,
                   .disk_bytes_copied = progress.disk_copied,
                   .goodput = progress.goodput,
                   .dirty_rate = progress.dirty_rate,
                   .downtime_predicted = progress.downtime_predicted,
                   .throttle_percent = progress.throttle_percent,
                   .silent_for = progress.silent_for,
                   .note = progress.note};
  if (progress.eta > Duration(0)) message.eta = progress.eta;
  if (const auto& staging = progress.staging)
    message.staging = {staging->state, staging->switchover_in,
                       staging->switchover_in ? std::nullopt : std::optional(staging->expires_in), staging->warning};
  return message;
}

std::optional<InitialForecast> initial_forecast_of(const Job& job) {
  if (!job.foretold) return std::nullopt;
  const pba::MigrationForecast& forecast = *job.foretold;
  return InitialForecast{forecast.ends, job.foretold_after, forecast.total_time, forecast.downtime, forecast.wire};
}

Report report_of(const Job& job, const std::string& host) {
  const migration::Report result = job.report.value_or(migration::Report{});
  Report report{.vm = job.order.vm.text,
                .from = host,
                .to = job.order.to,
                .outcome = std::string(outcome_of(job)),
                .reason = job.report ? result.reason : job.failure.message(),
                .total_time = result.total_time,
                .downtime = result.downtime,
                .movement = std::string(name_of(result.movement)),
                .rounds = result.rounds,
                .throttle_percent = result.throttle_percent_max,
                .forced_stop = result.forced_stop,
                .switchovers_abandoned = result.switchovers_abandoned,
                .direct = result.direct,
                .direct_obstacle = result.direct_obstacle,
                .security = result.security,
                .path = result.path,
                .bytes_memory = result.memory,
                .bytes_guest = result.bytes_guest,
                .bytes_wire = result.bytes_wire,
                .bytes_resent = result.bytes_resent,
                .goodput = rate_of(result.bytes_acknowledged, result.transfer_time),
                .bytes_acknowledged = result.bytes_acknowledged,
                .disk_bytes = job.progress.disk_total,
                .dirty_rate = job.progress.dirty_rate,
                .bandwidth_max = job.policy.bandwidth_max,
                .forecast = {result.downtime_predicted, job.policy.downtime_max, initial_forecast_of(job)},
                .classes = {.overhead = {.out = result.classes.overhead}, .pages = result.classes},
                .downtime_note = result.downtime_note,
                .warnings = result.warnings};
  if (const auto& totals = result.staged) report.staging = {totals->first_pass, totals->wire, totals->switchover};
  return report;
}

}  // namespace dwcp::node::messages
