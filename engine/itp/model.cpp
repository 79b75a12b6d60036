#include "engine/itp/model.hpp"

#include <algorithm>
#include <set>

namespace dwcp::itp {
namespace {

std::string numbered(const char* what, std::size_t index) { return std::string(what) + " " + std::to_string(index); }

std::string wrong_sizes(const Model& model) {
  const std::size_t resources = model.resources.size(), hosts = model.hosts(), guests = model.guests();
  if (resources == 0 || resources > Model::resources_max)
    return std::to_string(resources) + " resources: from 1 to " + std::to_string(Model::resources_max) +
           " are possible";
  if (hosts == 0) return "no hosts: at least one is needed";
  if (model.host_site.size() != hosts || model.capacity.size() != hosts * resources ||
      model.threshold.size() != hosts * resources ||
      (model.distance.size() != hosts * hosts && (!model.distance.empty() || model.distance_weight != 0)))
    return "the hosts' tables differ in length: each needs a row for each of " + std::to_string(hosts) + " hosts";
  if (model.needs.size() != guests * resources || model.price.size() != guests || model.origin.size() != guests)
    return "the guests' tables differ in length: each needs a row for each of " + std::to_string(guests) + " guests";
  return {};
}

std::string wrong_index(const Model& model) {
  const auto beyond = [](const std::string& owner, const char* what, Index value, std::size_t count) {
    return owner + " names " + numbered(what, value) + ": there are " + std::to_string(count) + ", counted from 0";
  };
  for (std::size_t i = 0; i < model.balances.size(); ++i)
    for (const Index resource : {model.balances[i].one, model.balances[i].other})
      if (resource >= model.resources.size())
        return beyond(numbered("balance", i), "resource", resource, model.resources.size());
  for (std::size_t i = 0; i < model.groups.size(); ++i)
    for (const Index other : model.groups[i].near)
      if (other >= model.groups.size()) return beyond(numbered("group", i), "group", other, model.groups.size());
  for (std::size_t i = 0; i < model.hosts(); ++i) {
    if (model.host_zone[i] >= model.hosts())
      return beyond(numbered("host", i), "zone", model.host_zone[i], model.hosts());
    if (model.host_site[i] >= model.hosts())
      return beyond(numbered("host", i), "site", model.host_site[i], model.hosts());
  }
  for (std::size_t i = 0; i < model.guests(); ++i) {
    if (model.guest_group[i] >= model.groups.size())
      return beyond(numbered("guest", i), "group", model.guest_group[i], model.groups.size());
    if (model.origin[i] >= model.hosts()) return beyond(numbered("guest", i), "host", model.origin[i], model.hosts());
  }
  return {};
}

std::string wrong_amount(const Model& model) {
  const auto negative = [](const auto& table) { return std::ranges::any_of(table, [](Amount a) { return a < 0; }); };
  if (negative(model.capacity) || negative(model.threshold)) return "a host has a negative amount of a resource";
  if (negative(model.needs) || negative(model.price)) return "a guest has a negative requirement or cost";
  if (model.price_weight < 0 || model.distance_weight < 0 || model.group_weight < 0) return "a weight is negative";
  // No sum may overflow, whatever is placed where: bounded here once, so that nothing later has to look.
  const std::size_t resources = model.resources.size();
  std::vector<double> all(resources, 0);
  for (std::size_t i = 0; i < model.capacity.size(); ++i) all[i % resources] += static_cast<double>(model.capacity[i]);
  for (std::size_t i = 0; i < model.needs.size(); ++i) all[i % resources] += static_cast<double>(model.needs[i]);
  double most = 0;
  for (std::size_t r = 0; r < resources; ++r) {
    if (model.resources[r].weight < 0) return numbered("resource", r) + " has a negative weight";
    most += all[r] * (1 + static_cast<double>(model.resources[r].weight));
  }
  for (const Balance& b : model.balances) {
    if (b.target < 0 || b.weight < 0) return "a balance has a negative target or weight";
    most += (all[b.one] * static_cast<double>(b.target) + all[b.other]) * (1 + static_cast<double>(b.weight));
  }
  for (const Amount price : model.price) most += static_cast<double>(price) * static_cast<double>(model.price_weight);
  const auto guests = static_cast<double>(model.guests());
  most += guests * static_cast<double>(model.group_weight);
  most += guests * 4294967296.0 * static_cast<double>(model.distance_weight);
  if (most >= 4e18) return "costs could exceed 4e18: use larger units for resources, or smaller weights";
  return {};
}

}  // namespace

std::string objection_to(const Model& model) {
  if (std::string wrong = wrong_sizes(model); !wrong.empty()) return wrong;
  if (std::string wrong = wrong_index(model); !wrong.empty()) return wrong;
  return wrong_amount(model);
}

Amount cost_of(const Model& model, const Places& places) {
  const std::size_t resources = model.resources.size();
  std::vector<Amount> used(model.capacity.size(), 0), moved(model.groups.size(), 0);
  Amount cost = 0;
  for (std::size_t guest = 0; guest < places.size(); ++guest) {
    for (std::size_t r = 0; r < resources; ++r)
      used[places[guest] * resources + r] += model.needs[guest * resources + r];
    if (places[guest] == model.origin[guest]) continue;
    ++moved[model.guest_group[guest]];
    cost += model.price_weight * model.price[guest];
    if (model.distance_weight != 0)
      cost += model.distance_weight * model.distance[model.origin[guest] * model.hosts() + places[guest]];
  }
  if (!moved.empty()) cost += model.group_weight * std::ranges::max(moved);
  for (std::size_t host = 0; host < model.hosts(); ++host) {
    const std::size_t row = host * resources;
    for (std::size_t r = 0; r < resources; ++r)
      cost += model.resources[r].weight * std::max<Amount>(0, used[row + r] - model.threshold[row + r]);
    for (const Balance& b : model.balances) {
      const Amount one = model.capacity[row + b.one] - used[row + b.one];
      const Amount other = model.capacity[row + b.other] - used[row + b.other];
      cost += b.weight * std::max<Amount>(0, b.target * one - other);
    }
  }
  return cost;
}

std::string broken_by(const Model& model, const Places& places) {
  const std::size_t resources = model.resources.size();
  std::vector<Amount> held(model.capacity.size(), 0);
  std::vector<std::set<Index>> hosts(model.groups.size()), zones(model.groups.size()), sites(model.groups.size());
  for (std::size_t guest = 0; guest < places.size(); ++guest) {
    const Index host = places[guest], group = model.guest_group[guest];
    for (std::size_t r = 0; r < resources; ++r) {
      const Amount need = model.needs[guest * resources + r];
      held[host * resources + r] += need;
      if (model.resources[r].transient && host != model.origin[guest])
        held[model.origin[guest] * resources + r] += need;
    }
    if (!hosts[group].insert(host).second)
      return numbered("group", group) + " has two guests on " + numbered("host", host) + ": they must be apart";
    zones[group].insert(model.host_zone[host]);
    sites[group].insert(model.host_site[host]);
  }
  for (std::size_t i = 0; i < held.size(); ++i)
    if (held[i] > model.capacity[i])
      return numbered("host", i / resources) + " has " + std::to_string(model.capacity[i]) + " of " +
             numbered("resource", i % resources) + ", and " + std::to_string(held[i]) + " are needed";
  for (std::size_t group = 0; group < model.groups.size(); ++group) {
    if (sites[group].size() < model.groups[group].sites_least)
      return numbered("group", group) + " is in " + std::to_string(sites[group].size()) + " sites, and " +
             std::to_string(model.groups[group].sites_least) + " are needed";
    for (const Index other : model.groups[group].near)
      if (!std::ranges::includes(zones[other], zones[group]))
        return numbered("group", group) + " runs in a zone where " + numbered("group", other) + " does not";
  }
  return {};
}

}  // namespace dwcp::itp
