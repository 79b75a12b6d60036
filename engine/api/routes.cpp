#include "engine/api/routes.hpp"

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

}  // namespace

const std::vector<Route>& routes() {
  constexpr bool here = true;
  static const std::vector<Route> table = {
      {"GET", "/v1/cluster", Role::viewer, "Cluster summary", "", "Cluster", "", 200, get_cluster, here},
      {"GET", "/v1/state", Role::viewer, "The full state, as at the start of the event stream", "", "State", "", 200,
       get_state, here},
      {"GET", "/v1/hosts", Role::viewer, "All hosts", "", "Host", "hosts", 200, get_hosts, here},
      {"GET", "/v1/hosts/{name}", Role::viewer, "One host", "", "Host", "", 200, get_host, here},
      {"GET", "/v1/guests", Role::viewer, "All guests", "", "Guest", "guests", 200, get_guests, here},
      {"GET", "/v1/guests/{guest}", Role::viewer, "One guest, by its UUID or name", "", "Guest", "", 200, get_guest,
       here},
      {"POST", "/v1/guests/{guest}/protection", Role::mover,
       "Protects a guest: it restarts on another host if its host is lost", "", "Guest", "", 200, protect_guest, here},
      {"DELETE", "/v1/guests/{guest}/protection", Role::mover, "Removes a guest's protection", "", "Guest", "", 200,
       unprotect_guest, here},
      {"GET", "/v1/guests/{guest}/forecast", Role::viewer, "Forecasts a migration without starting it", "", "Forecast",
       "", 200, get_forecast, here, "ForecastOptions"},
      {"POST", "/v1/guests/{guest}/forecast", Role::mover,
       "Measures the path's throughput for a few seconds, then forecasts a migration", "", "Forecast", "", 200,
       get_forecast, here, "ForecastOptions"},
      {"GET", "/v1/paths", Role::viewer, "The paths between hosts", "", "Path", "paths", 200, get_paths, here},
      {"GET", "/v1/migrations", Role::viewer, "Migrations, the newest first", "", "Migration", "migrations", 200,
       get_migrations, here},
      {"GET", "/v1/migrations/{id}", Role::viewer, "One migration", "", "Migration", "", 200, get_migration, here},
      {"POST", "/v1/migrations", Role::mover, "Starts a live migration", "MigrationOrder", "Migration", "", 202,
       post_migration, here},
      {"DELETE", "/v1/migrations/{id}", Role::mover, "Cancels a migration", "", "Migration", "", 202, delete_migration,
       here},
      {"POST", "/v1/migrations/{id}/tune", Role::mover, "Changes the limits of a running migration", "Tuning",
       "Migration", "", 202, tune_migration, here},
      {"GET", "/v1/cpu-baseline", Role::viewer, "The CPU model that all hosts can run", "", "CpuBaseline", "", 200,
       get_cpu_baseline, here},
      {"GET", "/v1/plans", Role::viewer, "Plans, the newest first", "", "Plan", "plans", 200, get_plans, here},
      {"GET", "/v1/plans/{id}", Role::viewer, "One plan", "", "Plan", "", 200, get_plan, here},
      {"POST", "/v1/plans", Role::mover, "Creates a plan without running it", "PlanOrder", "Plan", "", 201, post_plan,
       here},
      {"POST", "/v1/plans/{id}/run", Role::mover, "Runs a plan; evacuated hosts enter maintenance mode", "", "Plan", "",
       202, run_plan, here},
      {"DELETE", "/v1/plans/{id}", Role::mover, "Cancels a plan; migrating guests keep running at their source", "",
       "Plan", "", 202, delete_plan, here},
      {"POST", "/v1/hosts/{name}/release", Role::mover, "Ends a host's maintenance mode", "", "Host", "", 200,
       release_host, here},
      {"POST", "/v1/hosts/{name}/close", Role::mover,
       "Puts a host in maintenance mode: it accepts no guests until released", "", "Host", "", 200, close_host, here},
      {"GET", "/v1/rules", Role::viewer, "Placement rules (affinity and anti-affinity)", "", "Rule", "rules", 200,
       get_rules},
      {"POST", "/v1/rules", Role::admin, "Adds a placement rule for future plans", "RuleOrder", "Rule", "", 201,
       post_rule},
      {"DELETE", "/v1/rules/{id}", Role::admin, "Removes a placement rule", "", "Rule", "", 200, delete_rule},
      {"GET", "/v1/registry", Role::viewer, "Registry status, as seen by this host", "", "Registry", "", 200,
       get_registry},
      {"POST", "/v1/registry/begin", Role::admin, "Creates a registry with this host as its first member", "",
       "Registry", "", 201, begin_registry},
      {"POST", "/v1/registry/leave", Role::admin, "Gives up this host's vote and discards its registry state", "",
       "Registry", "", 200, leave_registry},
      {"POST", "/v1/registry/recover", Role::admin,
       "Recovers from permanent quorum loss with this host's state; entries that only the lost voters had are "
       "discarded",
       "", "Registry", "", 200, recover_registry},
      {"POST", "/v1/hosts/{name}/lost", Role::admin,
       "Confirms that a host is powered off; its hand-overs are resolved without it", "", "Registry", "", 200,
       lose_host},
      {"POST", "/v1/hosts/{name}/back", Role::admin, "Lets a host that was marked as lost rejoin", "", "Registry", "",
       200, return_host},
      {"POST", "/v1/hosts/{name}/remove", Role::admin, "Removes a dead host, and revokes its certificates", "",
       "Registry", "", 200, remove_host},
      {"GET", "/v1/health", Role::viewer, "Problems of the hosts and the cluster, with remedies", "", "Health", "", 200,
       get_health, here},
      {"GET", "/v1/backup", Role::admin, "Rules, protected guests and revocations", "", "Backup", "", 200, get_backup},
      {"POST", "/v1/restore", Role::admin, "Adds what the cluster lacks of a backup; starts and removes nothing",
       "Backup", "Restore", "", 200, post_restore, false, "RestoreOptions"},
      {"GET", "/v1/pki", Role::viewer, "Revocations, and the progress of a CA rotation", "", "Pki", "", 200, get_pki},
      {"POST", "/v1/pki/revocations", Role::admin, "Revokes certificates on all hosts", "RevocationRequest", "Pki", "",
       200, post_revocation},
      {"POST", "/v1/pki/renewals", Role::admin, "For agents only: renews the caller's certificate", "RenewalRequest",
       "Renewal", "", 200, post_renewal},
      {"POST", "/v1/pki/rotation", Role::admin, "Creates a new CA on this host, and reissues all host certificates", "",
       "Pki", "", 202, start_rotation},
      {"POST", "/v1/pki/rotation/finish", Role::admin, "Ends the trust in all other CAs", "", "Pki", "", 202,
       finish_rotation},
      {"POST", "/v1/join", Role::unsaid, "Adds a host that authenticates with an invitation instead of a certificate",
       "JoinRequest", "Membership", "", 201, post_join},
      {"GET", "/v1/events", Role::viewer, "The full state followed by changes, as server-sent events", "", "", "", 200,
       get_events},
      {"GET", "/v1/openapi.json", Role::viewer, "This OpenAPI document", "", "", "", 200, get_openapi},
      {"GET", "/metrics", Role::viewer, "Prometheus metrics of this host", "", "", "", 200, get_metrics},
      {"GET", "/livez", Role::unsaid, "Liveness probe", "", "", "", 200, get_livez},
      {"GET", "/readyz", Role::unsaid, "Readiness probe: 200 if the agent accepts migrations, otherwise 503", "", "",
       "", 200, get_readyz},
  };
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
      return false;
    case Role::viewer:
    case Role::mover:
    case Role::admin:
      break;
  }
  return *caller.role >= least;
}

}  // namespace dwcp::api
