#include "engine/node/plans/plan.hpp"

#include <algorithm>
#include <set>

#include "engine/itp/plan.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/plans/fleet_view.hpp"
#include "engine/node/plans/plan_book.hpp"
#include "engine/node/plans/plan_cost.hpp"
#include "engine/node/plans/plan_options.hpp"
#include "engine/node/state/inventory.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::node {
namespace {

using itp::Index;

void add(Plan& plan, const FleetView& view, const itp::FleetPlan& found) {
  for (const itp::Move& move : found.moves) {
    const ClusterGuest& guest = *view.guests[move.guest];
    plan.moves.push_back({.guest = guest.name,
                          .uuid = guest.uuid,
                          .from = view.fleet.hosts[move.from].name,
                          .to = view.fleet.hosts[move.to].name,
                          .memory = guest.memory,
                          .vcpus = guest.vcpus,
                          .why = move.why,
                          .wave = move.wave,
                          .elsewhere = move.elsewhere});
  }
  for (const itp::Stay& stay : found.stay) {
    const ClusterGuest& guest = *view.guests[stay.guest];
    plan.stay.push_back({guest.name, guest.uuid, stay.why, guest.host});
  }
}

FleetView ranked_view(const ClusterState& cluster, const GuestRules& rules, const PlanOptions& options) {
  FleetView view = fleet_view(with_destinations(cluster, options.to), rules);
  for (std::size_t row = 0; row < view.guests.size(); ++row) {
    const auto rank = std::ranges::find_if(options.first, [guest = view.guests[row]](const std::string& name) {
      return name == guest->name || name == guest->uuid;
    });
    view.fleet.guests[row].priority = static_cast<unsigned>(options.first.end() - rank);
  }
  return view;
}

Plan plan_emptying(const ClusterState& cluster, std::string subject, const std::vector<std::string>& hosts,
                   const GuestRules& rules, const PlanOptions& options) {
  Plan plan;
  plan.subject = std::move(subject);
  const std::set<std::string_view> emptied(hosts.begin(), hosts.end());
  // The guests of one that does not answer stay.
  for (const ClusterHost& host : *cluster.hosts) {
    if (!emptied.contains(host.name)) continue;
    (has_current_inventory(host) ? plan.emptied : plan.silent).push_back(host.name);
    if (is_hypervisor_down(host))
      plan.summary += (plan.summary.empty() ? "" : "; ") + host.name + " cannot list its guests: " + host.text;
  }
  const FleetView view = ranked_view(cluster, rules, options);
  for (const ClusterGuest& guest : *cluster.guests) {
    if (!emptied.contains(guest.host)) continue;
    std::string why = why_it_stays(guest);
    if (why.empty() && !view.fleet.guests[*view.row(guest.uuid)].may_move)
      why = std::ranges::count(plan.silent, guest.host) > 0 ? "its host does not answer"
                                                            : "another migration or plan is moving it";
    if (!why.empty()) plan.stay.push_back({guest.name, guest.uuid, std::move(why), guest.host});
  }
  std::vector<Index> rows;
  for (const std::string& host : hosts)
    if (const Index row = view.host(host); row < view.fleet.hosts.size()) rows.push_back(row);
  add(plan, view, itp::empty(view.fleet, rows));
  return plan;
}

// "paris/r1" is that rack of that site, "r1" the only one of that name.
std::vector<std::string> hosts_in_rack(const ClusterState& cluster, const std::string& rack) {
  std::map<std::string, std::vector<std::string>> found;
  for (const ClusterHost& host : *cluster.hosts) {
    if (!host.figures || host.figures->place.rack.empty()) continue;
    const HostPlace& place = host.figures->place;
    const std::string whole = place.site + "/" + place.rack;
    if (rack == place.rack || rack == whole) found[whole].push_back(host.name);
  }
  if (found.empty())
    throw Error(Errc::not_found, "no host is in rack '" + rack + "'; set 'place: {rack: " + rack +
                                     "}' in the configuration of its hosts");
  if (found.size() > 1)
    throw Error(Errc::bad_value, "several sites have a rack '" + rack + "'; expected '" + found.begin()->first +
                                     "' or '" + std::next(found.begin())->first + "'");
  return found.begin()->second;
}

std::vector<std::string> hosts_in_site(const ClusterState& cluster, const std::string& site) {
  std::vector<std::string> hosts;
  for (const ClusterHost& host : *cluster.hosts)
    if (!site.empty() && host.figures && host.figures->place.site == site) hosts.push_back(host.name);
  if (hosts.empty())
    throw Error(Errc::not_found, "no host is in site '" + site + "'; set 'place: {site: " + site +
                                     "}' in the configuration of its hosts");
  return hosts;
}

// Hosts report their own rack and site. One that has never answered may run guests in the place that is evacuated.
Plan with_unplaced_hosts(Plan plan, const ClusterState& cluster, const PlanWish& wish) {
  if (wish.what != PlanWish::What::rack && wish.what != PlanWish::What::site) return plan;
  std::string names;
  for (const ClusterHost& host : *cluster.hosts)
    if (!host.figures && !is_edge(host)) names += (names.empty() ? "" : ", ") + host.name;
  if (names.empty()) return plan;
  if (!plan.summary.empty()) plan.summary += "; ";
  plan.summary +=
      "warning: hosts that have not answered may also be in " + plan.subject + ", and are not evacuated: " + names;
  return plan;
}

std::string load_basis(const itp::Fleet& fleet) {
  const auto measured =
      std::ranges::count_if(fleet.guests, [](const itp::FleetGuest& guest) { return guest.cpu_load.has_value(); });
  if (measured == 0) return "based on memory and vCPU counts (no CPU load measured)";
  return "based on memory and the CPU forecasts of " + std::to_string(measured) + " of " +
         std::to_string(fleet.guests.size()) + " guests";
}

Plan plan_cluster(const ClusterState& cluster, const PlanWish& wish, const GuestRules& rules) {
  Plan plan;
  plan.kind = PlanKind::rebalance;
  plan.subject = subject_of(wish);
  plan.consolidate = wish.options.consolidate;
  FleetView view = ranked_view(cluster, rules, wish.options);
  for (itp::FleetGuest& guest : view.fleet.guests)
    if (is_edge((*cluster.hosts)[guest.host])) guest.may_move = false;
  const itp::FleetPlan found = plan.consolidate ? itp::consolidate(view.fleet) : itp::rebalance(view.fleet);
  add(plan, view, found);
  if (plan.consolidate) {
    const std::vector<bool> used = itp::hosts_in_use(view.fleet, found);
    for (std::size_t row = 0; row < used.size(); ++row) {
      // A host that does not answer, or cannot list its guests, may have some.
      const ClusterHost& host = (*cluster.hosts)[row];
      if (!used[row] && !is_edge(host) && host.presence == Presence::alive && view.fleet.hosts[row].free)
        plan.idle_hosts.push_back(host.name);
    }
    plan.summary = "hosts in use: " + std::to_string(std::ranges::count(itp::hosts_in_use(view.fleet, {}), true)) +
                   " before, " + std::to_string(std::ranges::count(used, true)) + " planned; ";
  }
  plan.summary += load_basis(view.fleet);
  return plan;
}

Plan plan_by_cost(const ClusterState& cluster, PlanWish wish, const GuestRules& rules) {
  wish.options.minimize_cost = false;
  if (wish.what != PlanWish::What::cluster)
    return cheapest_plan(cluster, [&](const ClusterState& open) { return plan_for(open, wish, rules); });
  return cheapest_release(cluster, [&](const ClusterState& open, const std::vector<std::string>& hosts) {
    return plan_emptying(with_offline_guests(open, wish.options, hosts), subject_of(wish), hosts, rules, wish.options);
  });
}

}  // namespace

std::string_view name_of(PlanKind kind) {
  switch (kind) {
    case PlanKind::evacuate:
      return "evacuate";
    case PlanKind::place:
      return "place";
    case PlanKind::rebalance:
      break;
  }
  return "rebalance";
}

std::string_view name_of(PlanState state) {
  switch (state) {
    case PlanState::planned:
      return "planned";
    case PlanState::running:
      return "running";
    case PlanState::ended:
      return "ended";
    case PlanState::cancelled:
      break;
  }
  return "cancelled";
}

std::string_view name_of(MoveState state) {
  switch (state) {
    case MoveState::planned:
      return "planned";
    case MoveState::running:
      return "running";
    case MoveState::completed:
      return "completed";
    case MoveState::failed:
      return "failed";
    case MoveState::cancelled:
      break;
  }
  return "cancelled";
}

std::string_view name_of(Fits fits) {
  if (fits == Fits::perhaps) return "perhaps";
  return fits == Fits::yes ? "yes" : "no";
}

Plan plan_evacuation(const ClusterState& cluster, const std::string& host, const GuestRules& rules) {
  Plan plan = plan_emptying(cluster, host, {host}, rules, {});
  plan.host = host;
  return plan;
}

Plan plan_rack_evacuation(const ClusterState& cluster, const std::string& rack, const GuestRules& rules) {
  return plan_for(cluster, {PlanWish::What::rack, rack}, rules);
}

Plan plan_site_evacuation(const ClusterState& cluster, const std::string& site, const GuestRules& rules) {
  return plan_for(cluster, {PlanWish::What::site, site}, rules);
}

Plan plan_placement(const ClusterState& cluster, const std::string& name, const GuestRules& rules) {
  const ClusterGuest& guest = find_guest(cluster, name);
  Plan plan;
  plan.kind = PlanKind::place;
  plan.host = guest.host;
  plan.subject = guest.name;
  if (std::string why = why_it_stays(guest); !why.empty()) {
    plan.stay.push_back({guest.name, guest.uuid, std::move(why), guest.host});
    return plan;
  }
  const FleetView view = fleet_view(cluster, rules);
  if (const auto row = view.row(guest.uuid)) add(plan, view, itp::place(view.fleet, *row));
  return plan;
}

Plan plan_rebalancing(const ClusterState& cluster, const GuestRules& rules) {
  return plan_for(cluster, {PlanWish::What::cluster}, rules);
}

Plan plan_for(const ClusterState& cluster, const PlanWish& wish, const GuestRules& rules) {
  if (wish.options.minimize_cost) return with_unplaced_hosts(plan_by_cost(cluster, wish, rules), cluster, wish);
  const auto evacuation = [&](const std::vector<std::string>& hosts) {
    Plan plan =
        plan_emptying(with_offline_guests(cluster, wish.options, hosts), subject_of(wish), hosts, rules, wish.options);
    if (wish.what == PlanWish::What::host) plan.host = wish.name;
    return with_unplaced_hosts(std::move(plan), cluster, wish);
  };
  switch (wish.what) {
    case PlanWish::What::host:
      return evacuation({wish.name});
    case PlanWish::What::hosts:
      return evacuation(wish.options.hosts);
    case PlanWish::What::rack:
      return evacuation(hosts_in_rack(cluster, wish.name));
    case PlanWish::What::site:
      return evacuation(hosts_in_site(cluster, wish.name));
    case PlanWish::What::guest:
      return plan_placement(
          with_destinations(with_offline_guests(cluster, wish.options, {find_guest(cluster, wish.name).host}),
                            wish.options.to),
          wish.name, rules);
    case PlanWish::What::moves:
      return plan_given_moves(cluster, wish);
    case PlanWish::What::cluster:
      break;
  }
  return plan_cluster(cluster, wish, rules);
}

void adopt_moving(Plan& plan, const ClusterState& cluster) {
  std::vector<PlannedMove> moving;
  std::erase_if(plan.stay, [&](const StayingGuest& one) {
    const auto guest = std::ranges::find(*cluster.guests, one.uuid, &ClusterGuest::uuid);
    if (guest == cluster.guests->end() || guest->migration.empty()) return false;
    const auto its = std::ranges::find(*cluster.migrations, guest->migration, &ClusterMigration::id);
    if (its == cluster.migrations->end()) return false;
    moving.push_back({.guest = one.guest,
                      .uuid = one.uuid,
                      .from = one.host,
                      .to = its->to,
                      .memory = guest->memory,
                      .vcpus = guest->vcpus,
                      .why = "it was already migrating there",
                      .state = MoveState::running,
                      .migration = its->id});
    return true;
  });
  plan.moves.insert(plan.moves.begin(), moving.begin(), moving.end());
}

NextHost next_host(const ClusterState& cluster, const GuestRules& rules, const PlannedMove& move,
                   const std::vector<std::string>& tried) {
  ClusterState others = cluster;  // where this guest has no place promised
  std::vector<Plan> plans = *cluster.plans;
  for (Plan& plan : plans) std::erase_if(plan.moves, [&](const PlannedMove& one) { return one.uuid == move.uuid; });
  others.plans = share(std::move(plans));
  FleetView view = fleet_view(others, rules, tried);
  const std::optional<Index> row = view.row(move.uuid);
  if (!row) return {"", "no host has it any more"};
  if (!view.fleet.guests[*row].may_move) {
    const std::string why = why_it_stays(*view.guests[*row]);
    return {"", why.empty() ? "its host does not answer" : why};
  }
  if (tried.empty()) {
    const auto planned = std::ranges::find(view.fleet.hosts, move.to, &itp::FleetHost::name);
    if (planned != view.fleet.hosts.end() &&
        itp::takes(view.fleet, *row, static_cast<Index>(planned - view.fleet.hosts.begin())))
      return {move.to, move.why};
  }
  for (itp::FleetGuest& other : view.fleet.guests) other.may_move = false;
  view.fleet.guests[*row].may_move = true;
  const itp::FleetPlan found = itp::place(view.fleet, *row);
  if (found.moves.empty()) return {"", found.stay.front().why};
  return {view.fleet.hosts[found.moves.front().to].name, found.moves.front().why};
}

}  // namespace dwcp::node
