#include "engine/api/documents.hpp"

#include <algorithm>
#include <cmath>

#include "engine/api/json_text.hpp"
#include "engine/api/replication_documents.hpp"

namespace dwcp::api {

using node::Presence;
using node::Running;

std::string_view name_of(Presence presence) {
  switch (presence) {
    case Presence::alive:
      return "alive";
    case Presence::suspect:
      return "suspect";
    case Presence::dead:
      return "dead";
    case Presence::unknown:
      break;
  }
  return "unknown";
}

std::string_view name_of(Running state) {
  switch (state) {
    case Running::running:
      return "running";
    case Running::paused:
      return "paused";
    case Running::off:
      break;
  }
  return "off";
}

namespace {

Json or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

Json or_null(const std::optional<Bytes>& size) { return size ? Json(size->value) : Json(); }
Json or_null(const std::optional<BitRate>& rate) { return rate ? Json(rate->value) : Json(); }
Json or_null(const std::optional<Duration>& time) { return time ? Json(to_seconds(*time)) : Json(); }

template <class T>
Json or_null(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

Json json_of(const node::EarlierPlan& plan) {
  Json moves = Json::array();
  for (const node::EarlierPlan::Move& move : plan.moves)
    moves.push_back({{"guest", move.guest}, {"to", move.to}, {"over_s", range_json(move.over)}});
  return {{"until_s", to_seconds(plan.until)},
          {"reason", plan.reason},
          {"over_s", range_json(plan.over)},
          {"forecast", plan.forecast},
          {"moves", std::move(moves)}};
}

template <class T, class Write>
SharedText list_text(std::string_view key, const std::vector<T>& list, const Write& write) {
  std::string text = "{\"" + std::string(key) + "\":[";
  for (const T& one : list) text += (&one == list.data() ? "" : ",") + write(one);
  return std::make_shared<const std::string>(text + "]}");
}

}  // namespace

std::string text_of(const node::ClusterHost& host, TimePoint now) {
  Json json{{"name", host.name}, {"state", name_of(host.presence)}};
  json["known_s_ago"] = host.known ? Json(to_seconds(now - *host.known)) : Json();
  json["text"] = host.text;
  if (const auto& f = host.figures) {
    json["version"] = f->version;
    json["ready"] = f->ready;
    json["uptime_s"] = to_seconds(f->uptime);
    json["endpoints"] = f->endpoints;
    json["takes_guests"] = f->takes_guests;
    json["processors"] = or_null(f->processors);
    json["processors_used"] = or_null(f->processors_used);
    json["memory_bytes"] = or_null(f->memory);
    json["memory_free_bytes"] = or_null(f->memory_free);
    json["guests"] = f->guests;
    json["incoming"] = f->incoming;
    json["outgoing"] = f->outgoing;
    json["hand_overs_unsettled"] = f->unsettled;
    json["site"] = f->place.site;
    json["rack"] = f->place.rack;
    json["has"] = f->place.has;
    json["port_bps"] = or_null(f->wires.port);
    json["uplink_bps"] = or_null(f->wires.uplink);
    json["price"] = nullptr;
    if (f->price != node::HostPrice())
      json["price"] = {{"provider", f->price.provider},
                       {"per_hour", f->price.per_hour},
                       {"egress_per_gib", f->price.egress_per_gib}};
  } else {
    for (const Key& key : schema_named("Host").keys)
      if (const std::string name(key.name); !json.contains(name)) json[name] = nullptr;
  }
  return to_text(json);
}

std::string text_of(const node::ClusterGuest& guest) {
  return to_text({{"uuid", guest.uuid},
                  {"name", guest.name},
                  {"host", guest.host},
                  {"state", name_of(guest.state)},
                  {"memory_bytes", guest.memory.value},
                  {"vcpus", guest.vcpus},
                  {"note", guest.note},
                  {"migration", or_null(guest.migration)},
                  {"protected", guest.restarts},
                  {"tie", guest.tie},
                  {"duplicates", guest.duplicates},
                  {"cpu_forecast", range_json(guest.cpu_forecast)},
                  {"indexed_on", guest.indexed_on}});
}

std::string text_of(const node::ClusterPath& path) {
  return to_text({{"from", path.from},
                  {"to", path.to},
                  {"mode", path.mode ? Json(mode::name_of(*path.mode)) : Json()},
                  {"insisted", path.insisted},
                  {"epoch", path.epoch},
                  {"rtt_s", to_seconds(path.rtt)},
                  {"rate_bps", path.rate.value},
                  {"rate_is_least", path.rate_is_least},
                  {"loss", path.loss},
                  {"text", path.text}});
}

std::string text_of(const node::ClusterMigration& m) {
  std::string text = to_text({{"id", m.id},
                              {"guest", m.guest},
                              {"uuid", m.uuid},
                              {"from", m.from},
                              {"to", m.to},
                              {"state", name_of(m.state)},
                              {"outcome", or_null(m.outcome)},
                              {"reason", m.reason},
                              {"asked_by", m.asked_by},
                              {"asked_at", m.asked_at},
                              {"began_at", or_null(m.began_at)},
                              {"ended_at", or_null(m.ended_at)},
                              {"movement", m.movement},
                              {"copy_storage", m.copy_storage},
                              {"cancel_asked", m.cancel_asked}});
  text.pop_back();
  text += ",\"progress\":" + (m.progress.empty() ? "null" : m.progress);
  text += ",\"report\":" + (m.report.empty() ? "null" : m.report);
  return text + "}";
}

std::string text_of(const node::Plan& plan) {
  Json json{{"id", plan.id},
            {"kind", node::name_of(plan.kind)},
            {"host", plan.host},
            {"state", node::name_of(plan.state)},
            {"asked_by", plan.asked_by},
            {"asked_at", plan.asked_at}};
  json["moves"] = Json::array();
  const auto fits = [](const std::optional<node::Fits>& its) { return its ? Json(node::name_of(*its)) : Json(); };
  for (const node::PlannedMove& move : plan.moves)
    json["moves"].push_back({{"guest", move.guest},
                             {"uuid", move.uuid},
                             {"from", move.from},
                             {"to", move.to},
                             {"memory_bytes", move.memory.value},
                             {"why", move.why},
                             {"state", node::name_of(move.state)},
                             {"migration", or_null(move.migration)},
                             {"reason", move.reason},
                             {"wave", move.wave},
                             {"elsewhere", move.elsewhere},
                             {"over_s", range_json(move.over)},
                             {"arrives", fits(move.arrives)},
                             {"doubt", move.doubt},
                             {"took_s", or_null(move.took)},
                             {"staging", or_null(move.staging)}});
  json["stay"] = Json::array();
  for (const node::StayingGuest& guest : plan.stay)
    json["stay"].push_back(
        {{"guest", guest.guest}, {"uuid", guest.uuid}, {"reason", guest.reason}, {"host", guest.host}});
  json["subject"] = plan.subject;
  json["emptied"] = plan.emptied;
  json["by"] = or_null(plan.by);
  json["began_at"] = or_null(plan.began_at);
  json["over_s"] = range_json(plan.over);
  json["keeps"] = fits(plan.keeps);
  json["forecast"] = plan.forecast;
  json["outlives"] = plan.outlives;
  json["instead_of"] = or_null(plan.instead_of);
  json["consolidate"] = plan.consolidate;
  json["staged"] = plan.staged;
  json["switchover_at"] = or_null(plan.switchover_at);
  json["idle_hosts"] = plan.idle_hosts;
  json["summary"] = plan.summary;
  json["cost"] = nullptr;
  if (const auto& cost = plan.cost)
    json["cost"] = {{"per_hour_before", cost->per_hour_before},
                    {"per_hour_after", cost->per_hour_after},
                    {"egress", cost->egress},
                    {"egress_bytes", cost->egress_size.value},
                    {"memory_only", cost->memory_only}};
  json["earlier"] = Json::array();
  for (const node::EarlierPlan& earlier : plan.earlier) json["earlier"].push_back(json_of(earlier));
  json["took_s"] = or_null(plan.took);
  return to_text(json);
}

node::ClusterHost coarse(node::ClusterHost host) {
  host.known.reset();
  if (!host.figures) return host;
  node::HostFigures& figures = *host.figures;
  figures.uptime = Duration(0);
  const double step = std::max(1u, figures.processors.value_or(1)) / 10.0;
  if (figures.processors_used) figures.processors_used = std::round(*figures.processors_used / step) * step;
  const std::uint64_t part = std::max<std::uint64_t>(1, figures.memory.value_or(Bytes(0)).value / 32);
  if (figures.memory_free) figures.memory_free = Bytes(figures.memory_free->value / part * part);
  return host;
}

std::uint64_t StateTag::of(const node::ClusterState& state) {
  std::vector<node::ClusterHost> hosts;
  for (const node::ClusterHost& host : *state.hosts) hosts.push_back(coarse(host));
  const bool same = number_ > 0 && *last_.hosts == hosts && last_.guests == state.guests &&
                    last_.paths == state.paths && last_.migrations == state.migrations && last_.plans == state.plans &&
                    last_.replications == state.replications;
  if (same) return number_;
  last_ = state;
  last_.hosts = node::share(std::move(hosts));
  return ++number_;
}

template <class T>
SharedText Documents::Kept<T>::text(std::string_view key, const node::SharedList<T>& now) {
  if (now != list || !written) {
    written = list_text(key, *now, [](const T& one) { return text_of(one); });
    list = now;
  }
  return written;
}

template struct Documents::Kept<node::ClusterGuest>;
template struct Documents::Kept<node::ClusterPath>;
template struct Documents::Kept<node::ClusterMigration>;
template struct Documents::Kept<node::Plan>;
template struct Documents::Kept<node::ClusterReplication>;

SharedText Documents::hosts(const node::SharedList<node::ClusterHost>& list, TimePoint now) {
  if (list != hosts_.list || !hosts_.written) {
    hosts_.written = list_text("hosts", *list, [&](const node::ClusterHost& host) { return text_of(host, now); });
    hosts_.list = list;
  }
  return hosts_.written;
}

}  // namespace dwcp::api
