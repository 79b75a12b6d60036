#include "engine/api/routes.hpp"

#include <algorithm>

#include "engine/api/handlers.hpp"

namespace dwcp::api {
namespace {

using security::Role;

// "guests/{guest}" and {"guests", "web-1"} fit.
bool fits(std::string_view pattern, const std::vector<std::string>& path, std::map<std::string, std::string>& names) {
  std::size_t i = 0;
  for (pattern.remove_prefix(1);; ++i) {
    const std::size_t end = pattern.find('/');
    const std::string_view step = pattern.substr(0, end);
    if (i >= path.size()) return false;
    if (step.starts_with('{'))
      names[std::string(step.substr(1, step.size() - 2))] = path[i];
    else if (step != path[i])
      return false;
    if (end == std::string_view::npos) return i + 1 == path.size();
    pattern.remove_prefix(end + 1);
  }
}

std::vector<Route> collect_routes() {
  std::vector<Route> all;
  for (const auto routes_of :
       {archive_routes,     backup_routes,      bucket_job_routes, cache_routes,     cluster_routes,
        cpu_routes,         edge_routes,        forecast_routes,   health_routes,    history_routes,
        idempotency_routes, join_routes,        list_routes,       migration_routes, pki_routes,
        plan_routes,        maintenance_routes, protection_routes, recovery_routes,  registry_routes,
        replication_routes, rollout_routes,     rule_routes,       sync_routes,      trace_routes})
    std::ranges::move(routes_of(), std::back_inserter(all));
  std::ranges::stable_sort(all, {}, [](const Route& route) { return std::pair(route.path, route.method != "GET"); });
  return all;
}

}  // namespace

Route untyped_route(const v1::OperationInfo& operation, Handler handler, const MessageTypes& types) {
  const auto name_of = [](const fields::Type& type) { return fields::Table(type, nullptr).name(); };
  Route route{operation.method,
              operation.path,
              operation.role,
              operation.summary,
              name_of(*types.body),
              name_of(*types.reply),
              {},
              operation.status,
              handler,
              operation.can_be_here,
              name_of(*types.query),
              operation.id,
              types};
  if (const fields::Table reply(*types.reply, nullptr); route.gives.empty() && !reply.fields().empty()) {  // a v1::List
    route.list = reply.fields().front().name;
    route.gives = name_of(reply.fields().front().leaf());
  }
  return route;
}

const std::vector<Route>& routes() {
  static const std::vector<Route> table = collect_routes();
  return table;
}

Match match(std::string_view method, const std::vector<std::string>& path) {
  if (method == "HEAD") method = "GET";  // the same without the body
  Match found;
  for (const Route& route : routes()) {
    std::map<std::string, std::string> names;
    if (!fits(route.path, path, names)) continue;
    if (route.method == method) return {.route = &route, .names = std::move(names)};
    found.allowed += (found.allowed.empty() ? "" : ", ") + std::string(route.method);
  }
  return found;
}

bool may(const Caller& caller, security::Role least) {
  if (!caller.invitation.empty()) return least == Role::unsaid;
  if (!caller.role || least == Role::unsaid) return true;
  switch (*caller.role) {
    case Role::unsaid:
    case Role::host:  // passes on what people ask of other hosts, who have let them
      return true;
    case Role::transfer:
    case Role::edge:
      return false;
    case Role::viewer:
    case Role::mover:
    case Role::admin:
      break;
  }
  return *caller.role >= least;
}

}  // namespace dwcp::api
