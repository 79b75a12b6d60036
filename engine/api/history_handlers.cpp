#include "engine/api/history_handlers.hpp"

#include <charconv>

#include "engine/api/audit_log.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/history_service.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/evidence/bundle.hpp"

namespace dwcp::api {
namespace {

using AuditFiles = std::vector<std::pair<std::string, std::string>>;

HistoryService& history_of(Service& service) {
  if (service.history) return *service.history;
  throw Error(Errc::refused,
              "host '" + service.cluster.name() + "' records no history; set history.enabled in its agent.yaml");
}

std::optional<std::string> history_parameter(const Call& call, const std::string& key) {
  const auto found = call.request.query.find(key);
  return found == call.request.query.end() ? std::nullopt : std::optional(found->second);
}

std::optional<history::Time> time_parameter(const Call& call, const std::string& key) {
  const auto text = history_parameter(call, key);
  if (!text) return {};
  if (const auto time = node::parse_timestamp(*text)) return std::clamp(*time, history::Time(), history::end_of_time);
  throw Error(Errc::bad_value, "'" + key + "' is '" + *text + "'; expected a time such as 2026-12-01T00:00:00Z");
}

template <class Number>
Number number_parameter(const Call& call, const std::string& key, Number value) {
  const auto text = history_parameter(call, key);
  if (!text) return value;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), value);
  if (error == std::errc() && end == text->data() + text->size()) return value;
  throw Error(Errc::bad_value, "'" + key + "' is '" + *text + "'; expected a number");
}

history::Interval requested_interval(const Call& call) {
  return {time_parameter(call, "from").value_or(history::Time()),
          time_parameter(call, "to").value_or(history::end_of_time)};
}

Json audit_entries(const AuditFiles& files, history::Interval period) {
  const std::string from = node::to_text(period.from), to = node::to_text(period.to);
  Json entries = Json::array();
  for (const auto& [name, content] : files)
    for (std::size_t at = 0, end = content.find('\n'); end != std::string::npos;
         at = end + 1, end = content.find('\n', at)) {
      try {
        Json entry = parse_body(content.substr(at, end - at), "AuditEntry");
        if (const std::string time = entry["time"]; from <= time && time <= to) entries.push_back(std::move(entry));
      } catch (const Error&) {
        continue;  // verify_audit() reports the damage
      }
      if (entries.size() > evidence::audit_entries_max) return entries;  // the collector refuses the period
    }
  return entries;
}

Json host_evidence_json(const AuditFiles& files, history::Interval period, const std::vector<Software>& software) {
  AuditVerdict verdict = verify_audit(files);
  // Rotation deletes whole files, and only beyond their limit. A file is named after its first entry.
  const bool rotated = verdict.first > 1 && files.size() >= AuditLog::files_max &&
                       files.front().first.ends_with("0" + std::to_string(verdict.first) + ".jsonl");
  if (verdict.wrong.empty() && verdict.first > 1 && !rotated)
    verdict.wrong = "the entries before " + std::to_string(verdict.first) + " were removed";
  Json json{{"damage", verdict.wrong},
            {"rotated_until", rotated ? verdict.begins : ""},
            {"entries", audit_entries(files, period)},
            {"software", Json::array()}};
  for (const Software& one : software)
    json["software"].push_back({{"type", one.type}, {"name", one.name}, {"version", one.version}, {"purl", one.purl}});
  return json;
}

Task<Json> host_evidence(Service& service, history::Interval period) {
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
  std::function<Json()> job = [files, period, software] { return host_evidence_json(*files, period, software()); };
  co_return co_await evaluate_on_worker(platform, std::move(job));
}

Task<void> add_host_evidence(Service& service, evidence::Sources& sources) {
  const std::string target = "/v1/evidence/host" + interval_query(sources.query.period);
  const std::function<Task<void>(std::string)> ask = [&](std::string host) -> Task<void> {
    const std::string body = co_await service.peers.request(host, "GET", target);
    std::function<Json()> parse = [body] { return parse_body(body, "HostEvidence"); };
    Json reported = co_await evaluate_on_worker(service.cluster.node().platform(), std::move(parse));
    sources.hosts[host] = std::move(reported);
  };
  const std::vector<std::string> failed = co_await history_of(service).peers().for_each_peer(ask);
  for (const std::string& reason : failed)
    if (std::ranges::count(sources.missing, reason) == 0) sources.missing.push_back(reason);
  Json own = co_await host_evidence(service, sources.query.period);
  sources.hosts[service.cluster.name()] = std::move(own);
}

}  // namespace

Task<Response> get_slo(Service& service, const Call& call) {
  history::SloQuery query = history_of(service).query_for(time_parameter(call, "from"), time_parameter(call, "to"));
  query.guest = history_parameter(call, "guest").value_or("");
  query.timeline = history_parameter(call, "timeline").value_or("false") != "false";
  query.objective = number_parameter(call, "objective", query.objective);
  if (const bool valid = query.objective > 0 && query.objective < 1; !valid)
    throw Error(Errc::bad_value, "'objective' is " + history_parameter(call, "objective").value_or("") +
                                     "; expected more than 0 and less than 1, such as 0.999 for 99.9%");
  const Json report = co_await history_of(service).slo(query);
  co_return text_response(to_text(report));
}

Task<Response> get_evidence(Service& service, const Call& call) {
  node::Node& node = service.cluster.node();
  const auto sources = std::make_shared<evidence::Sources>();
  sources->query = history_of(service).query_for(time_parameter(call, "from"), time_parameter(call, "to"));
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
      throw Error(Errc::refused, "the certificate of '" + sources->collector +
                                     "' is expired or revoked; collect the evidence on another host");
  }
  std::function<Json()> job = [collected, sources, credentials]() -> Json {
    return to_text(evidence::make_bundle(history::Observations(collected->segments), *sources, credentials.get()));
  };
  Json text = co_await evaluate_on_worker(node.platform(), std::move(job));
  co_return text_response(std::move(text.get_ref<std::string&>()));
}

Task<Response> get_host_evidence(Service& service, const Call& call) {
  const Json json = co_await host_evidence(service, requested_interval(call));
  co_return text_response(to_text(json));
}

Task<Response> get_history(Service& service, const Call& call) {
  Json index{{"time", node::to_text(service.cluster.time_of_day())}, {"segments", Json::array()}};
  co_await history_of(service).refresh();
  for (const history::SegmentInfo& info : history_of(service).store().list(requested_interval(call)))
    index["segments"].push_back(segment_json(info));
  co_return text_response(to_text(index));
}

Task<Response> get_history_segment(Service& service, const Call& call) {
  const auto offset = number_parameter<std::size_t>(call, "offset", 0);
  history::Segment segment = co_await history_of(service).store().read(call.names.at("id"));
  const Json json{{"segment", segment_json(segment.info)}, {"text", segment.text.erase(0, offset)}};
  co_return text_response(to_text(json));
}

}  // namespace dwcp::api
