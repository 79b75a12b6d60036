// What moving a guest would take, asked of any host: the one that has it answers.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/node/control/control_request.hpp"
#include "engine/node/forecasts/forecast.hpp"

namespace dwcp::api {
namespace {

// As an order's JSON has it. What is no number stays a text, which the order's reader refuses in its own words.
Json value_of(const Key& key, const std::string& text) {
  if (key.kind == Kind::flag)
    return text.empty() || text == "true" ? Json(true) : text == "false" ? Json(false) : Json(text);
  if (key.kind == Kind::texts) {
    Json list = Json::array();
    for (std::size_t at = 0; at <= text.size();) {
      const std::size_t end = std::min(text.find(',', at), text.size());
      list.push_back(text.substr(at, end - at));
      at = end + 1;
    }
    return list;
  }
  if (key.kind != Kind::number && key.kind != Kind::whole) return text;
  const Json number = Json::parse(text, nullptr, false);
  return number.is_number() ? number : Json(text);
}

constexpr std::string_view beside_key = "beside";  // of a forecast, not of an order
constexpr unsigned beside_max = 1000;

unsigned beside_in(const Call& call) {
  const auto said = call.request.query.find(std::string(beside_key));
  if (said == call.request.query.end()) return 0;
  const Json count = Json::parse(said->second, nullptr, false);
  if (!count.is_number_unsigned() || count.get<std::uint64_t>() > beside_max)
    throw Error(Errc::bad_value,
                "'beside' is \"" + said->second + "\"; expected an integer from 0 to " + std::to_string(beside_max));
  return count.get<unsigned>();
}

node::Order order_of(const Call& call) {
  Json order{{"guest", call.names.at("guest")}};
  for (const Key& key : schema_named("ForecastOptions").keys)
    if (const auto said = call.request.query.find(std::string(key.name));
        said != call.request.query.end() && key.name != beside_key)
      order[said->first] = value_of(key, said->second);
  return node::parse_order(to_text(order)).value();
}

Json fits_text(const std::optional<node::Fits>& fits) { return fits ? Json(node::name_of(*fits)) : Json(); }

Json json_of(const node::Foretold& said) {
  std::string movement = said.movement;
  std::ranges::replace(movement, '-', '_');
  Json json{{"guest", said.guest}, {"uuid", said.uuid}, {"from", said.from}, {"to", said.to}, {"movement", movement}};
  const auto known = [&](const char* key, const auto& value) {
    json[key] = said.said ? Json(value(*said.said)) : Json();
  };
  known("ends", [](const auto& f) { return pba::name_of(f.ends); });
  known("total_time_s", [](const auto& f) { return range_json(f.total_time); });
  known("downtime_s", [](const auto& f) { return range_json(f.downtime); });
  known("bytes_wire", [](const auto& f) { return range_json(f.wire); });
  known("throttle_percent", [](const auto& f) { return f.throttle_percent; });
  json["downtime_max_s"] = to_seconds(said.downtime_max);
  json["time_max_s"] = said.time_max ? Json(to_seconds(*said.time_max)) : Json();
  json["fits"] = fits_text(said.fits);
  json["remedies"] = Json::array();
  for (const node::Remedy& one : said.remedies)
    json["remedies"].push_back({{"option", one.option},
                                {"fits", fits_text(one.fits)},
                                {"total_time_s", range_json(one.said.total_time)},
                                {"downtime_s", range_json(one.said.downtime)}});
  json["refusal"] = said.precheck.refusal.empty() ? Json() : Json(said.precheck.refusal);
  json["unchecked"] = said.precheck.skipped.empty() ? Json() : Json(said.precheck.skipped);
  json["unknown"] = said.unknown;
  json["made_of"] = Json::array();
  for (const auto& [what, says] : said.made_of) json["made_of"].push_back({{"what", what}, {"says", says}});
  json["text"] = said.text;
  json["writes_bps"] = said.writes ? Json(said.writes->value) : Json();
  json["memory_blank"] = said.blank ? Json(*said.blank) : Json();
  json["memory_shrinks_to"] = said.shrinks ? Json(*said.shrinks) : Json();
  json["setup_s"] = to_seconds(said.takes.setup);
  json["switchover_s"] = to_seconds(said.takes.hypervisors);
  return json;
}

}  // namespace

Task<Response> get_disk_index(Service& service, const Call& call) {
  node::Order order = order_of(call);
  if (order.to.empty()) throw Error(Errc::bad_value, "'to' is missing; name the destination of the migration");
  if (!call.here) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    const std::string host = node::find_guest(*state, order.vm.text).host;
    if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  }
  const node::ClusterStatePtr own = co_await service.cluster.here();
  order.vm = VmId(node::find_guest(*own, order.vm.text).name);
  const lookup::IndexRequest request{call.request.method == "POST"};
  const migration::Precheck checked = co_await service.cluster.node().precheck(order, request);
  if (!checked.refusal.empty()) throw Error(Errc::refused, checked.refusal);
  if (!checked.skipped.empty())
    throw Error(Errc::unreachable, "host '" + order.to + "' was not asked: " + checked.skipped);
  const lookup::IndexStatus& index = checked.index;
  Json json{{"guest", order.vm.text}, {"to", order.to}, {"state", lookup::name_of(index.state)}};
  json["bytes_allocated"] = index.allocated.value;
  json["bytes_indexed"] = (index.state == lookup::IndexState::ready ? index.allocated : index.indexed).value;
  json["problem"] = index.state != lookup::IndexState::unusable
                        ? index.problem
                        : "the guest has no shared disk that is unencrypted and raw or qcow2, or one of the agents is "
                          "older or has encoding.disk_lookups off; disks that a migration copies need no index";
  co_return text_response(to_text(json));
}

Task<Response> get_forecast(Service& service, const Call& call) {
  node::Order order = order_of(call);
  const unsigned others = beside_in(call);
  if (!call.here) {
    const node::ClusterStatePtr state = co_await service.cluster.whole();
    const std::string host = node::find_guest(*state, order.vm.text).host;
    if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  }
  if (order.to.empty()) order.to = co_await best_place(service, order.vm.text);
  // What sends that much is an order, and no question.
  if (call.request.method == "POST") co_await service.cluster.node().forecaster().try_path(order.to);
  const node::Foretold said = co_await node::forecast(service.cluster, std::move(order), node::Look::measure, others);
  co_return text_response(to_text(json_of(said)));
}

}  // namespace dwcp::api
