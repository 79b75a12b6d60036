#include "engine/api/messages/plans.hpp"

namespace dwcp::fields {

void describe(Table& field, node::PlannedMove& move) {
  field.response("PlannedMove", "One guest of a plan.");
  field("guest", move.guest, "Guest name.");
  field("uuid", move.uuid, "Guest UUID.");
  field("from", move.from, "Source host.");
  field("to", move.to, "Destination host. It is replaced if it rejects the guest.");
  field("memory_bytes", move.memory, "The guest's memory size.");
  field("why", move.why, "Why this destination was chosen: its free capacity.");
  field("state", move.state, "Current state.");
  field("migration", move.migration, "Migration ID; null until the migration starts.").null_if_empty();
  field("reason", move.reason, "Why the migration did not complete.");
  field("wave", move.wave, "Wave number, from 1. A wave starts when the previous one has ended.");
  field("elsewhere", move.elsewhere, "Why other hosts were not chosen.");
  field("over_s", move.over, "Forecast completion time from the start of the plan; null if unknown.");
  field("arrives", move.arrives, "Whether the migration completes in time; null if unknown.");
  field("doubt", move.doubt, "Why completion is uncertain, with remedies.");
  field("took_s", move.took, "Actual completion time from the start of the plan; null until then.");
  field("staging", move.staging, "Null unless the migration awaits its switchover.")
      .one_of("copying|catching_up|ready|not_ready|interrupted|deferred")
      .null_if_empty();
}

void describe(Table& field, node::StayingGuest& guest) {
  field.response("StayingGuest", "A guest that the plan does not migrate.");
  field("guest", guest.guest, "Guest name.");
  field("uuid", guest.uuid, "Guest UUID.");
  field("reason", guest.reason, "Why the guest cannot be migrated.");
  field("host", guest.host, "The guest's current host.");
}

void describe(Table& field, node::EarlierPlan::Move& move) {
  field.response("EarlierMove", "One guest of an earlier plan.");
  field("guest", move.guest, "Guest name.");
  field("to", move.to, "Planned destination.");
  field("over_s", move.over, "Forecast completion time; null if unknown.");
}

void describe(Table& field, node::EarlierPlan& plan) {
  field.response("EarlierPlan", "A plan version that was replaced because a migration took longer than forecast.");
  field("until_s", plan.until, "When it was replaced, from the start of the plan.");
  field("reason", plan.reason, "Which migration was late.");
  field("over_s", plan.over, "Forecast total duration; null if unknown.");
  field("forecast", plan.forecast, "Human-readable forecast.");
  field("moves", plan.moves, "Migrations that were unfinished at that time.");
}

void describe(Table& field, node::PlanCost& cost) {
  field.response("PlanCost", "What a plan costs, in the operator's currency.");
  field("per_hour_before", cost.per_hour_before, "The rent of the hosts that have running or paused guests.")
      .range(0, api::v1::money_max);
  field("per_hour_after", cost.per_hour_after, "The same after the plan.").range(0, api::v1::money_max);
  field("egress", cost.egress, "The one-time charge for its migrations.").range(0, api::v1::money_max);
  field("egress_bytes", cost.egress_size, "The data that is charged.");
  field("memory_only", cost.memory_only, "A migration without a forecast counts with its memory, and no disks.");
}

void describe(Table& field, node::Plan& plan) {
  field.response("Plan",
                 "A set of migrations, with the reason for each destination. A plan does not change unless it is run.");
  field("id", plan.id, "Unique in the cluster.").required();
  field("kind", plan.kind, "Evacuate hosts, place one guest, or rebalance the cluster.");
  field("host", plan.host, "The host that runs the plan: the source host, unless there are several.");
  field("state", plan.state, "Current state.");
  field("asked_by", plan.asked_by, "The requester, if known.");
  field("asked_at", plan.asked_at, "Request time.").timestamp();
  field("moves", plan.moves, "Planned migrations.");
  field("stay", plan.stay, "Guests that are not migrated.");
  field("subject", plan.subject, "Human-readable scope: a host, a guest, 'rack r1', 'the cluster'.");
  field("emptied", plan.emptied, "Hosts that enter maintenance mode when the plan starts.");
  field("by", plan.by, "Deadline; null if none.").timestamp().null_if_empty();
  field("began_at", plan.began_at, "Start time; null until the plan starts.").timestamp().null_if_empty();
  field("over_s", plan.over, "Forecast total duration; null if unknown.");
  field("keeps", plan.keeps, "Whether the plan meets its deadline; null if unknown or without `by`.");
  field("forecast", plan.forecast, "Human-readable forecast, with remedies.");
  field("outlives", plan.outlives, "Whether another agent resumes the running plan if its agent fails.");
  field("instead_of", plan.instead_of, "ID of the failed agent's plan that this plan resumes.").null_if_empty();
  field("consolidate", plan.consolidate, "Whether a rebalancing packs the guests onto few hosts.");
  field("staged", plan.staged, "Whether the migrations wait for the plan's switchover.");
  field("switchover_at", plan.switchover_at, "Null until a switchover is requested.").timestamp().null_if_empty();
  field("idle_hosts", plan.idle_hosts, "Hosts that a consolidation leaves without running or paused guests.");
  field("summary", plan.summary, "Human-readable notes: the effect of a rebalancing, or hosts of unknown location.");
  field("cost", plan.cost, "As first planned; null if no host has a price.");
  field("earlier", plan.earlier, "Versions before replanning, oldest first.");
  field("took_s", plan.took, "Actual duration; null until the plan ends.");
  field("silent_hosts", plan.silent,
        "Hosts that did not answer, and are not drained. They are closed when they return.");
}

void describe(Table& field, node::PlanOptions::Move& move) {
  field.request("RequestedMove", "One migration of an explicit plan.");
  field("guest", move.guest, "Name or UUID.").required();
  field("to", move.to, "The destination host.").required();
  field("wave", move.wave, "The migration starts when all earlier waves have ended; 1 by default.").range(1, 10'000);
}

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

void PlanOrder::describe(fields::Table& field) {
  field.request("PlanOrder",
                "Exactly one of evacuate, evacuate_hosts, evacuate_rack, evacuate_site, place, moves and rebalance, "
                "with options.");
  field("evacuate", evacuate, "The host to evacuate (drain).");
  field("place", place, "The name or UUID of a guest to place on another host.");
  field("evacuate_rack", evacuate_rack, "The rack to evacuate: RACK or SITE/RACK.");
  field("evacuate_site", evacuate_site, "The site to evacuate.");
  field("rebalance", rebalance, "Fix placement rule violations and balance the load across hosts.");
  field("consolidate", consolidate, "With rebalance: pack the guests onto few hosts instead of balancing.");
  field("minimize_cost", minimize_cost,
        "Choose the cheapest hosts. With rebalance: free rented hosts instead of balancing.");
  field("within_s", within, "Deadline for all migrations, in seconds from now.")
      .range(1e-9, node::messages::week_s)
      .expecting("seconds above 0, up to 604800");
  field("evacuate_hosts", evacuate_hosts, "Hosts to evacuate in one plan.").items(1);
  field("moves", moves, "Explicit migrations.");
  field("to", to, "Allowed destination hosts; all by default.").items(1);
  field("first", first, "Guests that get capacity and start before the others, in this order.").items(1);
  field("at_once", at_once, "Maximum number of concurrent migrations.").range(1, 10'000);
  field("at_once_per_host", at_once_per_host, "Maximum number of concurrent migrations per source host.")
      .range(1, 10'000);
  field("migration", migration, "Options for every migration.");
}

void PlanQuery::describe(fields::Table& field) {
  field.request("PlanQuery", "Filters, which must all match, and paging.");
  field("kind", kind, "The kind of plan.").one_of("evacuate|place|rebalance");
  field("host", host, "The host that runs the plan.");
  field("state", state, "Current state.").one_of("planned|running|ended|cancelled");
  add_paging(field);
}

void Rule::describe(fields::Table& field) {
  field.response("Rule", "A placement rule (docs/placement.md).");
  field("id", id, "The ID, used to remove the rule.");
  field("rule", rule, "Rule text.");
  field("broken", broken, "The current violation; empty if none.");
  field("warning", warning, "In the response to a new rule that may be a mistake.").null_if_empty();
}

void RuleOrder::describe(fields::Table& field) {
  field.request("RuleOrder", "A placement rule to add.");
  field("rule", rule, "Rule text, such as 'apart db-1 db-2'.").required();
}

node::PlanWish wish_of(const PlanOrder& order) {
  using What = node::PlanWish::What;
  node::PlanWish wish;
  unsigned subjects = 0;
  const auto take = [&](What what, bool is_given, const std::optional<std::string>& name = {}) {
    if (!is_given) return;
    ++subjects;
    wish.what = what;
    wish.name = name.value_or("");
  };
  take(What::host, order.evacuate.has_value(), order.evacuate);
  take(What::rack, order.evacuate_rack.has_value(), order.evacuate_rack);
  take(What::site, order.evacuate_site.has_value(), order.evacuate_site);
  take(What::guest, order.place.has_value(), order.place);
  take(What::hosts, !order.evacuate_hosts.empty());
  take(What::moves, order.moves.has_value());
  take(What::cluster, order.rebalance);
  if (subjects != 1)
    throw Error(Errc::bad_value,
                R"(a plan request needs exactly one of {"evacuate": HOST}, {"evacuate_hosts": [HOST, ...]}, )"
                R"({"evacuate_rack": RACK}, {"evacuate_site": SITE}, {"place": GUEST}, {"moves": [...]} or )"
                R"({"rebalance": true})");
  if (order.consolidate && wish.what != What::cluster)
    throw Error(Errc::bad_value, R"('consolidate' is an option of {"rebalance": true} only)");
  if (order.minimize_cost && (order.consolidate || wish.what == What::moves))
    throw Error(Errc::bad_value, "'minimize_cost' excludes 'consolidate' and 'moves'");
  wish.options = {.hosts = order.evacuate_hosts,
                  .moves = order.moves.value_or(std::vector<node::PlanOptions::Move>()),
                  .to = order.to,
                  .first = order.first,
                  .at_once = order.at_once,
                  .at_once_per_host = order.at_once_per_host,
                  .migration = order.migration ? options_text(*order.migration) : "",
                  .consolidate = order.consolidate,
                  .minimize_cost = order.minimize_cost};
  return wish;
}

}  // namespace dwcp::api::v1
