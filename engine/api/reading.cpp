#include "engine/api/reading.hpp"

#include <algorithm>
#include <array>

#include "engine/api/json_text.hpp"
#include "engine/api/replication_documents.hpp"

namespace dwcp::api {
namespace {

// Edge hosts are untrusted. Copying JSON recurses, and an object takes quadratic time in its keys. So would a parser
// callback on long lists.
Json parse_response(std::string_view text, bool throws = true) {
  constexpr std::size_t nesting_max = 64, keys_max = 256;
  std::vector<std::size_t> keys{0};  // of each open object or list
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '[' || c == '{') keys.push_back(0);
    if ((c == ']' || c == '}') && keys.size() > 1) keys.pop_back();
    if (keys.size() > nesting_max || (c == ':' && ++keys.back() > keys_max))
      throw Error(Errc::protocol_error, "a host's response is nested too deeply, or has too many keys");
  }
  return Json::parse(text, nullptr, throws);
}

bool has(const Json& json, const char* key) { return json.contains(key) && !json[key].is_null(); }

std::string text_in(const Json& json, const char* key) { return has(json, key) ? json[key].get<std::string>() : ""; }

// One of `names`, by its place; the last for one that is not known.
template <class T, std::size_t N>
T one_of(const Json& json, const char* key, const std::array<std::string_view, N>& names) {
  const auto found = std::ranges::find(names, text_in(json, key));
  return static_cast<T>(std::min<std::ptrdiff_t>(found - names.begin(), N - 1));
}

template <class T>
std::optional<T> value_in(const Json& json, const char* key) {
  if (!has(json, key)) return {};
  return json[key].get<T>();
}

std::vector<std::string> texts_in(const Json& json, const char* key) {
  return value_in<std::vector<std::string>>(json, key).value_or(std::vector<std::string>());
}

Bytes bytes_in(const Json& json, const char* key) { return Bytes(value_in<std::uint64_t>(json, key).value_or(0)); }

std::optional<Bytes> known_bytes_in(const Json& json, const char* key) {
  if (!has(json, key)) return {};
  return bytes_in(json, key);
}

Duration seconds_in(const Json& json, const char* key) {
  constexpr double longest = 1e9;
  return from_seconds(std::clamp(value_in<double>(json, key).value_or(0), 0.0, longest));
}

std::optional<Duration> known_seconds_in(const Json& json, const char* key) {
  if (!has(json, key)) return {};
  return seconds_in(json, key);
}

std::optional<BitRate> known_rate_in(const Json& json, const char* key) {
  if (!has(json, key)) return {};
  return BitRate(json[key].get<std::uint64_t>());
}

double cpus_in(const Json& json, const char* key) { return json.at(key).get<double>(); }
double money_in(const Json& json, const char* key) { return std::clamp(json.at(key).get<double>(), 0.0, 1e15); }

template <class T, class Read>
std::optional<pba::Range<T>> range_in(const Json& json, const char* key, const Read& read) {
  if (!has(json, key)) return {};
  return pba::Range<T>{read(json[key], "least"), read(json[key], "likely"), read(json[key], "most")};
}

node::ClusterHost host_in(const Json& json, TimePoint now) {
  node::ClusterHost host{.name = json.at("name").get<std::string>()};
  host.presence = one_of<node::Presence>(json, "state", std::array<std::string_view, 4>{"alive", "suspect", "dead"});
  if (has(json, "known_s_ago")) host.known = now - seconds_in(json, "known_s_ago");
  host.text = text_in(json, "text");
  if (!has(json, "version")) return host;
  node::HostFigures& f = host.figures.emplace();
  f.version = text_in(json, "version");
  f.ready = value_in<bool>(json, "ready").value_or(false);
  f.uptime = seconds_in(json, "uptime_s");
  f.endpoints = texts_in(json, "endpoints");
  f.takes_guests = value_in<bool>(json, "takes_guests").value_or(true);
  f.processors = value_in<unsigned>(json, "processors");
  f.processors_used = value_in<double>(json, "processors_used");
  f.memory = known_bytes_in(json, "memory_bytes");
  f.memory_free = known_bytes_in(json, "memory_free_bytes");
  f.guests = value_in<std::size_t>(json, "guests").value_or(0);
  f.incoming = value_in<std::size_t>(json, "incoming").value_or(0);
  f.outgoing = value_in<std::size_t>(json, "outgoing").value_or(0);
  f.unsettled = value_in<std::size_t>(json, "hand_overs_unsettled").value_or(0);
  f.place = {text_in(json, "site"), text_in(json, "rack"), texts_in(json, "has")};
  f.wires = {known_rate_in(json, "port_bps"), known_rate_in(json, "uplink_bps")};
  if (has(json, "price"))
    f.price = {text_in(json["price"], "provider"), money_in(json["price"], "per_hour"),
               money_in(json["price"], "egress_per_gib")};
  return host;
}

node::ClusterGuest guest_in(const Json& json) {
  return {.uuid = json.at("uuid").get<std::string>(),
          .name = json.at("name").get<std::string>(),
          .host = json.at("host").get<std::string>(),
          .state = one_of<node::Running>(json, "state", std::array<std::string_view, 3>{"running", "paused", "off"}),
          .memory = bytes_in(json, "memory_bytes"),
          .vcpus = value_in<unsigned>(json, "vcpus").value_or(0),
          .note = text_in(json, "note"),
          .migration = text_in(json, "migration"),
          .restarts = value_in<bool>(json, "protected").value_or(false),
          .tie = text_in(json, "tie"),
          .duplicates = texts_in(json, "duplicates"),
          .cpu_forecast = range_in<double>(json, "cpu_forecast", cpus_in),
          .indexed_on = texts_in(json, "indexed_on")};
}

node::ClusterPath path_in(const Json& json) {
  return {.from = json.at("from").get<std::string>(),
          .to = json.at("to").get<std::string>(),
          .mode = mode::mode_named(text_in(json, "mode")),
          .insisted = value_in<bool>(json, "insisted").value_or(false),
          .epoch = value_in<std::uint64_t>(json, "epoch").value_or(0),
          .rtt = seconds_in(json, "rtt_s"),
          .rate = BitRate(value_in<std::uint64_t>(json, "rate_bps").value_or(0)),
          .rate_is_least = value_in<bool>(json, "rate_is_least").value_or(true),
          .loss = value_in<double>(json, "loss").value_or(0),
          .text = text_in(json, "text")};
}

node::ClusterMigration migration_in(const Json& json) {
  return {
      .id = json.at("id").get<std::string>(),
      .guest = text_in(json, "guest"),
      .uuid = text_in(json, "uuid"),
      .from = text_in(json, "from"),
      .to = text_in(json, "to"),
      .state = one_of<node::JobState>(json, "state", std::array<std::string_view, 3>{"waiting", "running", "ended"}),
      .outcome = text_in(json, "outcome"),
      .reason = text_in(json, "reason"),
      .asked_by = text_in(json, "asked_by"),
      .asked_at = text_in(json, "asked_at"),
      .began_at = text_in(json, "began_at"),
      .ended_at = text_in(json, "ended_at"),
      .movement = text_in(json, "movement"),
      .copy_storage = value_in<bool>(json, "copy_storage").value_or(false),
      .cancel_asked = value_in<bool>(json, "cancel_asked").value_or(false),
      .progress = has(json, "progress") ? to_text(json["progress"]) : "",
      .report = has(json, "report") ? to_text(json["report"]) : ""};
}

std::optional<node::Fits> fits_in(const Json& json, const char* key) {
  if (!has(json, key)) return {};
  return one_of<node::Fits>(json, key, std::array<std::string_view, 3>{"yes", "perhaps", "no"});
}

node::PlannedMove move_in(const Json& json) {
  return {.guest = text_in(json, "guest"),
          .uuid = text_in(json, "uuid"),
          .from = text_in(json, "from"),
          .to = text_in(json, "to"),
          .memory = bytes_in(json, "memory_bytes"),
          .why = text_in(json, "why"),
          .state = one_of<node::MoveState>(
              json, "state", std::array<std::string_view, 5>{"planned", "running", "completed", "failed", "cancelled"}),
          .migration = text_in(json, "migration"),
          .reason = text_in(json, "reason"),
          .wave = value_in<unsigned>(json, "wave").value_or(1),
          .elsewhere = text_in(json, "elsewhere"),
          .over = range_in<Duration>(json, "over_s", seconds_in),
          .arrives = fits_in(json, "arrives"),
          .doubt = text_in(json, "doubt"),
          .took = known_seconds_in(json, "took_s"),
          .staging = text_in(json, "staging")};
}

node::EarlierPlan earlier_in(const Json& json) {
  node::EarlierPlan plan{.until = seconds_in(json, "until_s"),
                         .reason = text_in(json, "reason"),
                         .over = range_in<Duration>(json, "over_s", seconds_in),
                         .forecast = text_in(json, "forecast")};
  if (has(json, "moves"))
    for (const Json& move : json["moves"])
      plan.moves.push_back(
          {text_in(move, "guest"), text_in(move, "to"), range_in<Duration>(move, "over_s", seconds_in)});
  return plan;
}

node::Plan plan_in(const Json& json) {
  node::Plan plan;
  plan.id = json.at("id").get<std::string>();
  plan.kind = one_of<node::PlanKind>(json, "kind", std::array<std::string_view, 3>{"evacuate", "place", "rebalance"});
  plan.host = text_in(json, "host");
  plan.state = one_of<node::PlanState>(json, "state",
                                       std::array<std::string_view, 4>{"planned", "running", "ended", "cancelled"});
  plan.asked_by = text_in(json, "asked_by");
  plan.asked_at = text_in(json, "asked_at");
  if (has(json, "moves"))
    for (const Json& move : json["moves"]) plan.moves.push_back(move_in(move));
  if (has(json, "stay"))
    for (const Json& one : json["stay"])
      plan.stay.push_back({text_in(one, "guest"), text_in(one, "uuid"), text_in(one, "reason"), text_in(one, "host")});
  plan.subject = text_in(json, "subject");
  plan.emptied = texts_in(json, "emptied");
  plan.by = text_in(json, "by");
  plan.began_at = text_in(json, "began_at");
  plan.over = range_in<Duration>(json, "over_s", seconds_in);
  plan.keeps = fits_in(json, "keeps");
  plan.forecast = text_in(json, "forecast");
  plan.outlives = value_in<bool>(json, "outlives").value_or(false);
  plan.instead_of = text_in(json, "instead_of");
  plan.consolidate = value_in<bool>(json, "consolidate").value_or(false);
  plan.staged = value_in<bool>(json, "staged").value_or(false);
  plan.switchover_at = text_in(json, "switchover_at");
  plan.idle_hosts = texts_in(json, "idle_hosts");
  plan.summary = text_in(json, "summary");
  if (has(json, "cost")) {
    const Json& cost = json["cost"];
    plan.cost = {money_in(cost, "per_hour_before"), money_in(cost, "per_hour_after"), money_in(cost, "egress"),
                 bytes_in(cost, "egress_bytes"), value_in<bool>(cost, "memory_only").value_or(false)};
  }
  if (has(json, "earlier"))
    for (const Json& earlier : json["earlier"]) plan.earlier.push_back(earlier_in(earlier));
  plan.took = known_seconds_in(json, "took_s");
  return plan;
}

template <class T, class Read>
node::SharedList<T> list_in(const Json& json, const char* key, const Read& read) {
  std::vector<T> list;
  if (has(json, key))
    for (const Json& one : json[key]) list.push_back(read(one));
  return node::share(std::move(list));
}

// What `read` makes of the text.
template <class Read>
auto read_json(std::string_view text, const Read& read) {
  try {
    return read(parse_response(text));
  } catch (const Json::exception& error) {
    throw Error(Errc::protocol_error, std::string("invalid response from a host: ") + error.what());
  }
}

}  // namespace

node::ClusterState read_state(std::string_view text, TimePoint now) {
  return read_json(text, [now](const Json& json) {
    node::ClusterState state;
    state.hosts = list_in<node::ClusterHost>(json, "hosts", [now](const Json& one) { return host_in(one, now); });
    state.guests = list_in<node::ClusterGuest>(json, "guests", guest_in);
    state.paths = list_in<node::ClusterPath>(json, "paths", path_in);
    state.migrations = list_in<node::ClusterMigration>(json, "migrations", migration_in);
    state.plans = list_in<node::Plan>(json, "plans", plan_in);
    state.replications = list_in<node::ClusterReplication>(json, "replications", read_replication);
    return state;
  });
}

node::ClusterMigration read_migration(std::string_view text) { return read_json(text, migration_in); }

node::Foretold read_forecast(std::string_view text) {
  return read_json(text, [](const Json& json) {
    node::Foretold said;
    said.guest = text_in(json, "guest");
    said.uuid = text_in(json, "uuid");
    said.from = text_in(json, "from");
    said.to = text_in(json, "to");
    said.movement = text_in(json, "movement");
    said.unknown = texts_in(json, "unknown");
    said.fits = fits_in(json, "fits");
    if (has(json, "refusal")) said.precheck.refusal = text_in(json, "refusal");
    said.text = text_in(json, "text");
    if (has(json, "remedies"))
      for (const Json& one : json["remedies"])
        said.remedies.push_back({text_in(one, "option"), fits_in(one, "fits").value_or(node::Fits::no), {}});
    if (!has(json, "ends")) return said;
    using Ends = pba::MigrationForecast::Ends;
    pba::MigrationForecast& forecast = said.said.emplace();
    forecast.ends = one_of<Ends>(json, "ends", std::array<std::string_view, 3>{"yes", "no", "perhaps"});
    forecast.total_time = range_in<Duration>(json, "total_time_s", seconds_in).value_or(pba::Range<Duration>());
    forecast.downtime = range_in<Duration>(json, "downtime_s", seconds_in).value_or(pba::Range<Duration>());
    forecast.wire = range_in<Bytes>(json, "bytes_wire", [](const Json& range, const char* key) {
                      return Bytes(static_cast<std::uint64_t>(std::max(0.0, range.value(key, 0.0))));
                    }).value_or(pba::Range<Bytes>());
    return said;
  });
}

Failure failure_in(const Answer& answer, const std::string& host) {
  const Json json = parse_response(answer.body, false);
  const bool is_problem = json.is_object() && json.contains("detail") && json["detail"].is_string();
  const std::string detail = is_problem ? json["detail"].get<std::string>() : "no details";
  const int code =
      is_problem && json.contains("code") && json["code"].is_number_integer() ? json["code"].get<int>() : 0;
  if (code != 0) return {ErrorCode(code, error_category()), detail};
  return {Errc::refused, "host '" + host + "' responded with status " + std::to_string(answer.status) + ": " + detail +
                             (answer.status == 404 ? "; upgrade its agent" : "")};
}

}  // namespace dwcp::api
