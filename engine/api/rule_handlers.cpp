// What the routes of rules do: where guests must be, and must not. Any host takes them: its registry is the cluster's.
#include <algorithm>
#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/plans.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/rule_book.hpp"

namespace dwcp::api {
namespace {

Task<std::string> broken_now(Service& service, node::GuestRule rule) {
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  co_return node::broken_rules(*state, {rule}).front();
}

Task<Response> get_rules(Service& service, CallTo<v1::list_rules> call) {
  service.cluster.node().registry();  // throws where there is none
  const node::GuestRules rules = co_await node::RuleBook(service.cluster.node()).rules();
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  const std::vector<std::string> broken = node::broken_rules(*state, rules);
  v1::List<v1::Rule> list;
  for (std::size_t i = 0; i < rules.size(); ++i) list.items.push_back({rules[i].id, rules[i].text, broken[i]});
  co_return call.reply(list);
}

Task<Response> post_rule(Service& service, CallTo<v1::create_rule> call) {
  node::RuleBook book(service.cluster.node());
  const node::GuestRule rule = co_await book.add(call.body.rule);
  const std::string broken = co_await broken_now(service, rule);
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  v1::Rule added{rule.id, rule.text, broken};
  const node::GuestRules only(1, rule);
  if (node::fleet_view(*state, only).fleet.rules.front().guests.empty()) added.warning = "it matches no running guest";
  co_return call.reply(added);
}

Task<Response> delete_rule(Service& service, CallTo<v1::delete_rule> call) {
  const std::string& text = call.names.at("id");
  unsigned id = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), id);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size())
    throw Error(Errc::not_found, "there is no rule '" + text + "': expected a rule number");
  node::RuleBook book(service.cluster.node());
  const node::GuestRule rule = co_await book.take_back(id);
  co_return call.reply({rule.id, rule.text});
}

}  // namespace

std::vector<Route> rule_routes() { return {route<get_rules>(), route<post_rule>(), route<delete_rule>()}; }

}  // namespace dwcp::api
