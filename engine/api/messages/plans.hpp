// Plans and placement rules.
#pragma once

#include "engine/api/messages/migrations.hpp"

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<node::PlanKind> = "evacuate|place|rebalance";
template <>
inline constexpr std::string_view words_of<node::PlanState> = "planned|running|ended|cancelled";
template <>
inline constexpr std::string_view words_of<node::MoveState> = "planned|running|completed|failed|cancelled";

void describe(Table& field, node::PlannedMove& move);
void describe(Table& field, node::StayingGuest& guest);
void describe(Table& field, node::EarlierPlan::Move& move);
void describe(Table& field, node::EarlierPlan& plan);
void describe(Table& field, node::PlanCost& cost);
void describe(Table& field, node::Plan& plan);
void describe(Table& field, node::PlanOptions::Move& move);

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

struct PlanOrder {
  std::optional<std::string> evacuate = {}, place = {}, evacuate_rack = {}, evacuate_site = {};
  bool rebalance = false, consolidate = false, minimize_cost = false;
  std::optional<Duration> within = {};
  std::vector<std::string> evacuate_hosts = {};
  std::optional<std::vector<node::PlanOptions::Move>> moves = {};
  std::vector<std::string> to = {}, first = {};
  unsigned at_once = 0, at_once_per_host = 0;
  std::optional<MigrationOptions> migration = {};
  void describe(fields::Table& field);
};

struct PlanQuery : Paging {
  std::optional<std::string> kind = {}, host = {}, state = {};
  void describe(fields::Table& field);
};

struct Rule {
  unsigned id = 0;
  std::string rule = {}, broken = {}, warning = {};
  void describe(fields::Table& field);
};

struct RuleOrder {
  std::string rule = {};
  void describe(fields::Table& field);
};

// Throws Error(bad_value).
node::PlanWish wish_of(const PlanOrder& order);

template <>
inline constexpr std::string_view list_key<node::Plan> = "plans";
template <>
inline constexpr std::string_view list_key<Rule> = "rules";

inline constexpr Operation<List<node::Plan>, None, PlanQuery> list_plans("listPlans", "GET /v1/plans", Role::viewer,
                                                                         200, "Plans, the newest first", or_here);
inline constexpr Operation<node::Plan> get_plan("getPlan", "GET /v1/plans/{id}", Role::viewer, 200, "One plan",
                                                or_here);
inline constexpr Operation<node::Plan, PlanOrder> create_plan("createPlan", "POST /v1/plans", Role::mover, 201,
                                                              "Creates a plan without running it", or_here);
inline constexpr Operation<node::Plan> run_plan("runPlan", "POST /v1/plans/{id}/run", Role::mover, 202,
                                                "Runs a plan; evacuated hosts enter maintenance mode", or_here);
inline constexpr Operation<node::Plan, SwitchoverRequest> switch_over_plan("switchOverPlan",
                                                                           "POST /v1/plans/{id}/switchover",
                                                                           Role::mover, 202,
                                                                           "Completes the migrations of a staged plan",
                                                                           or_here);
inline constexpr Operation<node::Plan> cancel_plan("cancelPlan", "DELETE /v1/plans/{id}", Role::mover, 202,
                                                   "Cancels a plan; migrating guests keep running at their source",
                                                   or_here);
inline constexpr Operation<List<Rule>> list_rules("listRules", "GET /v1/rules", Role::viewer, 200,
                                                  "Placement rules (affinity and anti-affinity)");
inline constexpr Operation<Rule, RuleOrder> create_rule("createRule", "POST /v1/rules", Role::admin, 201,
                                                        "Adds a placement rule for future plans");
inline constexpr Operation<Rule> delete_rule("deleteRule", "DELETE /v1/rules/{id}", Role::admin, 200,
                                             "Removes a placement rule");

}  // namespace dwcp::api::v1
