// SLOs, evidence and the history behind them.
#include <algorithm>

#include "engine/api/audit_log.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/history_service.hpp"
#include "engine/api/messages/history.hpp"
#include "engine/evidence/bundle.hpp"

namespace dwcp::api {
namespace {

using AuditFiles = std::vector<std::pair<std::string, std::string>>;

HistoryService& history_of(Service& service) {
  if (service.history) return *service.history;
  throw Error(ErrorKind::not_enabled,
              "host '" + service.cluster.name() + "' records no history; set history.enabled in its agent.yaml");
}

std::optional<history::Time> within_history(const std::optional<v1::Timestamp>& time) {
  return time ? std::optional(std::clamp(*time, history::Time(), history::end_of_time)) : std::nullopt;
}

history::Interval interval_of(const v1::PeriodQuery& query) {
  return {within_history(query.from).value_or(history::Time()),
          within_history(query.to).value_or(history::end_of_time)};
}

std::vector<evidence::AuditEntry> audit_entries(const AuditFiles& files, history::Interval period) {
  const std::string from = node::to_text(period.from), to = node::to_text(period.to);
  std::vector<evidence::AuditEntry> entries;
  for (const auto& [name, content] : files)
    for (std::size_t at = 0, end = content.find('\n'); end != std::string::npos;
         at = end + 1, end = content.find('\n', at)) {
      try {
        auto entry = fields::decode_request<evidence::AuditEntry>(content.substr(at, end - at));
        if (from <= entry.time && entry.time <= to) entries.push_back(std::move(entry));
      } catch (const Error&) {
        continue;  // verify_audit() reports the damage
      }
      if (entries.size() > evidence::audit_entries_max) return entries;  // the collector refuses the period
    }
  return entries;
}

evidence::HostEvidence host_evidence_message(const AuditFiles& files, history::Interval period,
                                             const std::vector<Software>& software) {
  AuditVerdict verdict = verify_audit(files);
  // Rotation deletes whole files, and only beyond their limit. A file is named after its first entry.
  const bool rotated = verdict.first > 1 && files.size() >= AuditLog::files_max &&
                       files.front().first.ends_with("0" + std::to_string(verdict.first) + ".jsonl");
  if (verdict.wrong.empty() && verdict.first > 1 && !rotated)
    verdict.wrong = "the entries before " + std::to_string(verdict.first) + " were removed";
  evidence::HostEvidence message{verdict.wrong, rotated ? verdict.begins : "", audit_entries(files, period)};
  for (const Software& one : software) message.software.push_back({one.type, one.name, one.version, one.purl});
  return message;
}

Task<evidence::HostEvidence> host_evidence(Service& service, history::Interval period) {
  const ListSoftware software = history_of(service).software();
  platform::Platform& platform = service.cluster.node().platform();
  const auto files = std::make_shared<AuditFiles>();
  const std::vector<std::string> names = co_await platform.storage().list(AuditLog::folder);
  for (const std::string& name : names) {
    if (!name.ends_with(".jsonl")) continue;
    const std::string path = AuditLog::folder + ("/" + name);
    std::string content =
        co_await history::read_text_file(platform.storage(), path, AuditLog::file_max * AuditLog::files_max);
    files->emplace_back(path, std::move(content));
  }
  std::function<evidence::HostEvidence()> job = [files, period, software] {
    return host_evidence_message(*files, period, software());
  };
  co_return co_await evaluate_on_worker(platform, std::move(job));
}

Task<void> add_host_evidence(Service& service, evidence::Sources& sources) {
  const auto request = v1::get_host_evidence().where({sources.query.period.from, sources.query.period.to});
  const std::function<Task<void>(std::string)> ask = [&](std::string host) -> Task<void> {
    const std::string body = co_await send_to(service.peers, host, request);
    // Strictly: a missing field would read as an intact log.
    std::function<evidence::HostEvidence()> parse = [body] {
      return fields::decode_request<evidence::HostEvidence>(body);
    };
    evidence::HostEvidence reported = co_await evaluate_on_worker(service.cluster.node().platform(), std::move(parse));
    sources.hosts[host] = std::move(reported);
  };
  const std::vector<std::string> failed = co_await history_of(service).peers().for_each_peer(ask);
  for (const std::string& reason : failed)
    if (!std::ranges::contains(sources.missing, reason)) sources.missing.push_back(reason);
  evidence::HostEvidence own = co_await host_evidence(service, sources.query.period);
  sources.hosts[service.cluster.name()] = std::move(own);
}

Task<Response> get_slo(Service& service, CallTo<v1::get_slo> call) {
  history::SloQuery query =
      history_of(service).query_for(within_history(call.query.from), within_history(call.query.to));
  query.guest = call.query.guest;
  query.timeline = call.query.timeline;
  query.objective = call.query.objective.value_or(query.objective);
  if (query.objective <= 0 || query.objective >= 1)
    fields::reject("objective", query.objective, "more than 0 and less than 1, such as 0.999 for 99.9%");
  const history::Slo report = co_await history_of(service).slo(query);
  co_return call.reply(report);
}

Task<Response> get_evidence(Service& service, CallTo<v1::get_evidence> call) {
  node::Node& node = service.cluster.node();
  const auto sources = std::make_shared<evidence::Sources>();
  sources->query = history_of(service).query_for(within_history(call.query.from), within_history(call.query.to));
  // The history comes first: every digest in it is then in the audit logs already.
  const auto collected = co_await history_of(service).collect(sources->query);
  sources->missing = collected->missing;
  co_await add_host_evidence(service, *sources);
  sources->cluster = node.config().agent.cluster;
  sources->collector = service.cluster.name();
  sources->version = node.config().version;
  sources->created = service.cluster.time_of_day();
  std::shared_ptr<const security::Credentials> credentials;
  if (const auto& store = node.config().agent.credentials) {
    credentials = store->current();
    sources->revocations = store->revocations();
    if (credentials->valid_until() <= sources->created || store->is_revoked(credentials->id()))
      throw Error(ErrorKind::precondition, "the certificate of '" + sources->collector +
                                               "' is expired or revoked; collect the evidence on another host");
  }
  std::function<std::string()> job = [collected, sources, credentials] {
    return fields::encode(
        evidence::make_bundle(history::Observations(collected->segments), *sources, credentials.get()));
  };
  std::string text = co_await evaluate_on_worker(node.platform(), std::move(job));
  co_return text_response(std::move(text));
}

Task<Response> get_host_evidence(Service& service, CallTo<v1::get_host_evidence> call) {
  const evidence::HostEvidence own = co_await host_evidence(service, interval_of(call.query));
  co_return call.reply(own);
}

Task<Response> get_history(Service& service, CallTo<v1::get_history> call) {
  const history::Time now = service.cluster.time_of_day();
  co_await history_of(service).refresh();
  co_return call.reply({now, history_of(service).store().list(interval_of(call.query))});
}

Task<Response> get_history_segment(Service& service, CallTo<v1::get_history_segment> call) {
  history::Segment segment = co_await history_of(service).store().read(call.names.at("id"));
  co_return call.reply({segment.info, segment.text.erase(0, call.query.offset.value_or(0))});
}

}  // namespace

std::vector<Route> history_routes() {
  return {route<get_slo>(), route<get_evidence>(), route<get_host_evidence>(), route<get_history>(),
          route<get_history_segment>()};
}

}  // namespace dwcp::api
