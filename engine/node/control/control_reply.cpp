#include "engine/node/control/control_reply.hpp"

#include <nlohmann/json.hpp>

#include "engine/node/control/control_request.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::node {
namespace {

using OrderedJson = nlohmann::ordered_json;  // keys stay in the order in which a person wants to read them

std::string line_of(const OrderedJson& json) {
  // A name or a hypervisor's words need not be UTF-8.
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

OrderedJson begin_reply(const RequestId& id, bool ok) {
  OrderedJson json{{"dwcp", control_version}};
  json["id"] = id ? OrderedJson(*id) : OrderedJson();
  json["ok"] = ok;
  return json;
}

double seconds_between(TimePoint from, TimePoint to) { return to_seconds(to - from); }

std::string_view name_of(migration::Phase phase) {
  switch (phase) {
    case migration::Phase::starting:
      return "starting";
    case migration::Phase::copying:
      return "copying";
    case migration::Phase::switching_over:
      return "switching_over";
    case migration::Phase::fetching:
      break;
  }
  return "fetching";
}

std::string_view name_of(migration::GuestState state) {
  switch (state) {
    case migration::GuestState::running:
      return "running";
    case migration::GuestState::paused:
      return "paused";
    case migration::GuestState::absent:
      break;
  }
  return "absent";
}

OrderedJson staging_json(const std::optional<migration::StagingStatus>& staging) {
  if (!staging) return {};
  const auto& in = staging->switchover_in;
  return {{"state", name_of(staging->state)},
          {"switchover_in_s", in ? OrderedJson(to_seconds(*in)) : OrderedJson()},
          {"expires_in_s", in ? OrderedJson() : OrderedJson(to_seconds(staging->expires_in))},
          {"warning", staging->warning}};
}

OrderedJson staging_json(const std::optional<migration::StagingTotals>& totals) {
  if (!totals) return {};
  return {{"first_pass_s", to_seconds(totals->first_pass)},
          {"bytes_wire", totals->wire.value},
          {"switchover_s", to_seconds(totals->switchover)}};
}

OrderedJson progress_json(const migration::Progress& p) {
  return {{"phase", name_of(p.phase)},
          {"round", p.round},
          {"bytes_sent", p.sent.value},
          {"bytes_remaining", p.remaining.value},
          {"bytes_wire", p.wire.value},
          {"disk_bytes_total", p.disk_total.value},
          {"disk_bytes_copied", p.disk_copied.value},
          {"goodput_bps", p.goodput.value},
          {"dirty_rate_bps", p.dirty_rate.value},
          {"downtime_predicted_s", to_seconds(p.downtime_predicted)},
          {"eta_s", p.eta > Duration(0) ? OrderedJson(to_seconds(p.eta)) : OrderedJson()},
          {"throttle_percent", p.throttle_percent},
          {"silent_for_s", to_seconds(p.silent_for)},
          {"note", p.note},
          {"staging", staging_json(p.staging)}};
}

OrderedJson classes_json(const hde::ClassStats& stats) {
  OrderedJson classes = OrderedJson::object();
  for (std::size_t i = 0; i < hde::page_class_count; ++i) {
    const auto& totals = stats.by_class[i];
    classes[std::string(hde::to_string(static_cast<hde::PageClass>(i)))] = {{"bytes_in", totals.in.value},
                                                                            {"bytes_out", totals.out.value}};
  }
  classes["overhead"] = {{"bytes_in", 0}, {"bytes_out", stats.overhead.value}};
  return classes;
}

template <class T>
OrderedJson range_json(const pba::Range<T>& range) {
  const auto plain = [](const T& value) {
    if constexpr (std::is_same_v<T, Bytes>)
      return value.value;
    else
      return to_seconds(value);
  };
  return {{"least", plain(range.least)}, {"likely", plain(range.likely)}, {"most", plain(range.most)}};
}

// What was said at its begin.
OrderedJson before_json(const Job& job) {
  if (!job.foretold) return {};
  const pba::MigrationForecast& said = *job.foretold;
  return {{"ends", name_of(said.ends)},
          {"after_s", to_seconds(job.foretold_after)},
          {"total_time_s", range_json(said.total_time)},
          {"downtime_s", range_json(said.downtime)},
          {"bytes_wire", range_json(said.wire)}};
}

// As one of result.json's migrations.
OrderedJson report_json(const Job& job, const std::string& node) {
  const migration::Report r = job.report.value_or(migration::Report{});
  return {{"vm", job.order.vm.text},
          {"from", node},
          {"to", job.order.to},
          {"outcome", outcome_of(job)},
          {"reason", job.report ? r.reason : job.failure.message()},
          {"total_time_s", to_seconds(r.total_time)},
          {"downtime_s", to_seconds(r.downtime)},
          {"movement", name_of(r.movement)},
          {"rounds", r.rounds},
          {"throttle_percent", r.throttle_percent_max},
          {"forced_stop", r.forced_stop},
          {"switchovers_abandoned", r.switchovers_abandoned},
          {"direct", r.direct},
          {"direct_obstacle", r.direct_obstacle},
          {"security", r.security},
          {"path", r.path},
          {"bytes_memory", r.memory.value},
          {"bytes_guest", r.bytes_guest.value},
          {"bytes_wire", r.bytes_wire.value},
          {"bytes_resent", r.bytes_resent.value},
          {"goodput_bps", rate_of(r.bytes_acknowledged, r.transfer_time).value},
          {"bytes_acknowledged", r.bytes_acknowledged.value},
          {"disk_bytes", job.progress.disk_total.value},
          {"dirty_rate_bps", job.progress.dirty_rate.value},
          {"bandwidth_max_bps", job.policy.bandwidth_max.value},
          {"forecast",
           {{"downtime_s", to_seconds(r.downtime_predicted)},
            {"downtime_max_s", to_seconds(job.policy.downtime_max)},
            {"before", before_json(job)}}},
          {"classes", classes_json(r.classes)},
          {"staging", staging_json(r.staged)}};
}

OrderedJson job_json(const Job& job, const std::string& node, TimePoint now) {
  OrderedJson json{{"id", job.id.value},
                   {"vm", job.order.vm.text},
                   {"to", job.order.to},
                   {"movement", name_of(job.order.movement)},
                   {"copy_storage", job.order.copy_disks},
                   {"state", name_of(job.state)},
                   {"cancel_asked", job.cancel_asked},
                   {"asked_s_ago", seconds_between(job.asked, now)}};
  if (job.state == JobState::running) json["running_for_s"] = seconds_between(job.began, now);
  if (job.state == JobState::running) json["progress"] = progress_json(job.progress);
  if (job.state == JobState::running && job.foretold) json["forecast"] = before_json(job);
  if (job.state == JobState::ended) json["ended_s_ago"] = seconds_between(job.ended, now);
  if (job.state == JobState::ended) json["report"] = report_json(job, node);
  return json;
}

OrderedJson status_json(const Status& status, TimePoint now) {
  OrderedJson json{{"node", status.node},       {"cluster", status.cluster},
                   {"version", status.version}, {"uptime_s", to_seconds(status.uptime)},
                   {"ready", status.ready},     {"takes_guests", status.closed.empty()}};
  json["processor_time_s"] = OrderedJson::object();
  for (const auto& [stage, time] : status.processor_times)
    json["processor_time_s"][std::string(stage)] = to_seconds(time);
  json["guests"] = OrderedJson::array();
  for (const GuestStatus& guest : status.guests)
    json["guests"].push_back({{"vm", guest.vm.text},
                              {"state", name_of(guest.info.state)},
                              {"memory_bytes", guest.info.memory.value},
                              {"vcpus", guest.info.vcpus},
                              {"owner_here", guest.note.empty()},
                              {"note", guest.note},
                              {"protected", guest.restarts},
                              {"tie", guest.tie}});
  json["guests_left_off"] = status.guests_left_off;
  if (!status.guests_unknown.empty()) json["guests_unknown"] = status.guests_unknown;
  json["migrations"] = OrderedJson::array();
  for (const JobPtr& job : status.jobs) json["migrations"].push_back(job_json(*job, status.node, now));
  json["incoming"] = OrderedJson::array();
  for (const VmId& vm : status.incoming) json["incoming"].push_back({{"vm", vm.text}});
  json["unsettled"] = OrderedJson::array();
  for (const Status::HandOver& over : status.unsettled)
    json["unsettled"].push_back({{"vm", over.what.vm.text},
                                 {"epoch", over.what.epoch.value},
                                 {"direction", over.what.outgoing ? "outgoing" : "incoming"},
                                 {"decided", over.what.decided},
                                 {"peer", over.peer},
                                 {"text", over.text}});
  json["paths"] = OrderedJson::array();
  for (const Status::Path& path : status.paths)
    json["paths"].push_back({{"peer", path.peer},
                             {"mode", path.mode ? OrderedJson(mode::name_of(*path.mode)) : OrderedJson()},
                             {"insisted", path.insisted},
                             {"epoch", path.epoch},
                             {"rtt_s", to_seconds(path.rtt)},
                             {"rate_bps", path.rate.value},
                             {"rate_is_least", path.rate_is_least},
                             {"loss", path.loss},
                             {"text", path.text}});
  return json;
}

}  // namespace

std::string_view outcome_of(const Job& job) {
  if (job.state != JobState::ended) return "";
  const ErrorCode cancelled = make_error_code(Errc::cancelled);
  if (!job.report) return job.failure.code == cancelled ? "cancelled" : "failed";
  switch (job.report->outcome) {
    case migration::Outcome::completed:
      return "completed";
    case migration::Outcome::undecided:
      return "undecided";
    case migration::Outcome::guest_ended:
      return "guest_ended";
    case migration::Outcome::rolled_back:
      break;
  }
  // The reason of a migration that the user, or the agent's end, called off begins with the error table's words.
  return job.report->reason.starts_with(Failure(cancelled, "").message()) ? "cancelled" : "rolled_back";
}

std::string progress_text(const migration::Progress& progress) {
  return progress_json(progress).dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

std::string report_text(const Job& job, const std::string& node) {
  return report_json(job, node).dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

bool never_left(const std::string& report) {
  const OrderedJson json = OrderedJson::parse(report, nullptr, false);
  const auto is_zero = [&](const char* key) { return !json.is_object() || json.value(key, 0.0) == 0.0; };
  return is_zero("rounds") && is_zero("bytes_guest");
}

std::string status_reply(RequestId id, const Status& status, TimePoint now) {
  return status_reply(id, status, now, {});
}

std::string status_reply(RequestId id, const Status& status, TimePoint now,
                         const std::vector<ClusterReplication>& sources) {
  OrderedJson json = begin_reply(id, true);
  json["status"] = status_json(status, now);
  for (const ClusterReplication& one : sources)
    json["status"]["replications"].push_back({{"guest", one.guest},
                                              {"from", one.from},
                                              {"to", one.to},
                                              {"state", name_of(one.state)},
                                              {"problem", one.source.problem},
                                              {"lag_s", one.lag ? OrderedJson(to_seconds(*one.lag)) : OrderedJson()},
                                              {"rpo_s", to_seconds(one.settings.rpo)},
                                              {"rpo_missed", one.rpo_missed}});
  return line_of(json);
}

std::string job_reply(RequestId id, const Job& job, const std::string& node, TimePoint now) {
  OrderedJson json = begin_reply(id, true);
  json["job"] = job_json(job, node, now);
  return line_of(json);
}

std::string error_reply(RequestId id, const Failure& failure) {
  OrderedJson json = begin_reply(id, false);
  json["error"] = {{"code", failure.code.category() == error_category() ? failure.code.value() : 0},
                   {"detail", failure.detail.empty() ? failure.message() : failure.detail},
                   {"text", failure.message()}};
  return line_of(json);
}

std::string job_event(const Job& job, const std::string& node, TimePoint now) {
  OrderedJson json{{"dwcp", control_version}, {"event", job.state == JobState::ended ? "ended" : "progress"}};
  json["job"] = job_json(job, node, now);
  return line_of(json);
}

}  // namespace dwcp::node
