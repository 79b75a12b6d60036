// What the routes of rules do: where guests must be, and must not. Any host takes them: its registry is the cluster's.
#include <algorithm>
#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/json_text.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/rule_book.hpp"

namespace dwcp::api {
namespace {

Json rule_json(const node::GuestRule& rule, const std::string& broken) {
  return {{"id", rule.id}, {"rule", rule.text}, {"broken", broken}, {"warning", nullptr}};
}

Task<std::string> broken_now(Service& service, node::GuestRule rule) {
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  co_return node::broken_rules(*state, {rule}).front();
}

}  // namespace

Task<Response> get_rules(Service& service, const Call&) {
  service.cluster.node().registry();  // throws where there is none
  const node::GuestRules rules = co_await node::RuleBook(service.cluster.node()).rules();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const std::vector<std::string> broken = node::broken_rules(*state, rules);
  Json list = Json::array();
  for (std::size_t i = 0; i < rules.size(); ++i) list.push_back(rule_json(rules[i], broken[i]));
  co_return text_response(to_text({{"rules", std::move(list)}}));
}

Task<Response> post_rule(Service& service, const Call& call) {
  const Json json = Json::parse(call.request.body, nullptr, false);
  if (!json.is_object() || json.size() != 1 || !json.contains("rule") || !json["rule"].is_string())
    throw Error(Errc::bad_value, "invalid rule; expected an object such as {\"rule\": \"apart db-1 db-2\"}");
  node::RuleBook book(service.cluster.node());
  const node::GuestRule rule = co_await book.add(json["rule"].get<std::string>());
  const std::string broken = co_await broken_now(service, rule);
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  Json added = rule_json(rule, broken);
  const node::GuestRules only(1, rule);
  if (node::fleet_view(*state, only).fleet.rules.front().guests.empty())
    added["warning"] = "it matches no running guest";
  co_return text_response(to_text(added), 201);
}

Task<Response> delete_rule(Service& service, const Call& call) {
  const std::string& text = call.names.at("id");
  unsigned id = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), id);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size())
    throw Error(Errc::not_found, "there is no rule '" + text + "': expected a rule number");
  node::RuleBook book(service.cluster.node());
  const node::GuestRule rule = co_await book.take_back(id);
  co_return text_response(to_text(rule_json(rule, "")));
}

}  // namespace dwcp::api
