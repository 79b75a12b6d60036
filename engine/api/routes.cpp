#include "engine/api/routes.hpp"

#include "engine/api/archive_handlers.hpp"
#include "engine/api/cache_handlers.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/history_handlers.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/api/rollout_handlers.hpp"
#include "engine/api/sync_handlers.hpp"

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

Route named(std::string_view operation, Route route) {
  route.operation = operation;
  return route;
}

template <Handler handler>
Task<Response> on_chosen_host(Service& service, const Call& call) {
  return handle_on_chosen_host(service, call, handler);
}

}  // namespace

const std::vector<Route>& routes() {
  constexpr bool here = true;
  static const std::vector<Route> table = {
      named("getCluster",
            {"GET", "/v1/cluster", Role::viewer, "Cluster summary", "", "Cluster", "", 200, get_cluster, here}),
      named("getState", {"GET", "/v1/state", Role::viewer, "The full state, as at the start of the event stream", "",
                         "State", "", 200, get_state, here}),
      named("listHosts",
            {"GET", "/v1/hosts", Role::viewer, "All hosts", "", "Host", "hosts", 200, get_hosts, here, "HostQuery"}),
      named("getHost", {"GET", "/v1/hosts/{name}", Role::viewer, "One host", "", "Host", "", 200, get_host, here}),
      named("listGuests", {"GET", "/v1/guests", Role::viewer, "All guests", "", "Guest", "guests", 200, get_guests,
                           here, "GuestQuery"}),
      named("getGuest", {"GET", "/v1/guests/{guest}", Role::viewer, "One guest, by its UUID or name", "", "Guest", "",
                         200, get_guest, here}),
      named("protectGuest", {"POST", "/v1/guests/{guest}/protection", Role::mover,
                             "Protects a guest: it restarts on another host if its host is lost", "", "Guest", "", 200,
                             protect_guest, here}),
      named("unprotectGuest", {"DELETE", "/v1/guests/{guest}/protection", Role::mover, "Removes a guest's protection",
                               "", "Guest", "", 200, unprotect_guest, here}),
      named("getForecast",
            {"GET", "/v1/guests/{guest}/forecast", Role::viewer, "Forecasts a migration without starting it", "",
             "Forecast", "", 200, get_forecast, here, "ForecastOptions"}),
      named("probeForecast", {"POST", "/v1/guests/{guest}/forecast", Role::mover,
                              "Measures the path's throughput for a few seconds, then forecasts a migration", "",
                              "Forecast", "", 200, get_forecast, here, "ForecastOptions"}),
      named("getDiskIndex", {"GET", "/v1/guests/{guest}/index", Role::viewer,
                             "The index of a guest's shared disks on the destination of a migration", "", "DiskIndex",
                             "", 200, get_disk_index, here, "ForecastOptions"}),
      named("buildDiskIndex", {"POST", "/v1/guests/{guest}/index", Role::mover,
                               "Starts to build that index, so that the migration can read memory pages from the disks",
                               "", "DiskIndex", "", 200, get_disk_index, here, "ForecastOptions"}),
      named("listPaths", {"GET", "/v1/paths", Role::viewer, "The paths between hosts", "", "Path", "paths", 200,
                          get_paths, here, "PathQuery"}),
      named("listMigrations", {"GET", "/v1/migrations", Role::viewer, "Migrations, the newest first", "", "Migration",
                               "migrations", 200, get_migrations, here, "MigrationQuery"}),
      named("getMigration", {"GET", "/v1/migrations/{id}", Role::viewer, "One migration", "", "Migration", "", 200,
                             get_migration, here}),
      named("createMigration", {"POST", "/v1/migrations", Role::mover, "Starts a live migration", "MigrationOrder",
                                "Migration", "", 202, post_migration, here}),
      named("cancelMigration", {"DELETE", "/v1/migrations/{id}", Role::mover, "Cancels a migration", "", "Migration",
                                "", 202, delete_migration, here}),
      named("tuneMigration",
            {"POST", "/v1/migrations/{id}/tune", Role::mover, "Changes the limits of a running migration", "Tuning",
             "Migration", "", 202, tune_migration, here}),
      named("switchOverMigration",
            {"POST", "/v1/migrations/{id}/switchover", Role::mover, "Completes a staged migration", "SwitchoverRequest",
             "Migration", "", 202, switch_over_migration, here}),
      named("getCpuBaseline", {"GET", "/v1/cpu-baseline", Role::viewer, "The CPU model that all hosts can run", "",
                               "CpuBaseline", "", 200, get_cpu_baseline, here}),
      named("listPlans", {"GET", "/v1/plans", Role::viewer, "Plans, the newest first", "", "Plan", "plans", 200,
                          get_plans, here, "PlanQuery"}),
      named("getPlan", {"GET", "/v1/plans/{id}", Role::viewer, "One plan", "", "Plan", "", 200, get_plan, here}),
      named("createPlan", {"POST", "/v1/plans", Role::mover, "Creates a plan without running it", "PlanOrder", "Plan",
                           "", 201, post_plan, here}),
      named("runPlan", {"POST", "/v1/plans/{id}/run", Role::mover,
                        "Runs a plan; evacuated hosts enter maintenance mode", "", "Plan", "", 202, run_plan, here}),
      named("switchOverPlan",
            {"POST", "/v1/plans/{id}/switchover", Role::mover, "Completes the migrations of a staged plan",
             "SwitchoverRequest", "Plan", "", 202, switch_over_plan, here}),
      named("cancelPlan",
            {"DELETE", "/v1/plans/{id}", Role::mover, "Cancels a plan; migrating guests keep running at their source",
             "", "Plan", "", 202, delete_plan, here}),
      named("getRollout", {"GET", "/v1/rollout", Role::viewer, "The current or most recent rollout", "", "Rollout", "",
                           200, get_rollout, here}),
      named("createRollout", {"POST", "/v1/rollout", Role::admin, "Plans or starts a staged upgrade of the hosts",
                              "RolloutRequest", "Rollout", "", 200, post_rollout}),
      named("controlRollout", {"POST", "/v1/rollout/actions", Role::admin,
                               "Pauses, resumes, rolls back, cancels or finalizes the rollout", "RolloutAction",
                               "Rollout", "", 200, post_rollout_action}),
      named("getHooks", {"GET", "/v1/hooks", Role::viewer, "The names of a host's hooks", "", "Hooks", "", 200,
                         on_chosen_host<get_hooks>, false, "AgentChoice"}),
      named("releaseHost", {"POST", "/v1/hosts/{name}/release", Role::mover, "Ends a host's maintenance mode", "",
                            "Host", "", 200, release_host, here}),
      named("closeHost", {"POST", "/v1/hosts/{name}/close", Role::mover,
                          "Puts a host in maintenance mode: it accepts no guests until released", "", "Host", "", 200,
                          close_host, here}),
      named("getCache", {"GET", "/v1/cache", Role::viewer, "A host's content cache", "", "Cache", "", 200,
                         on_chosen_host<get_cache>, false, "AgentChoice"}),
      named("warmCache",
            {"POST", "/v1/cache/warm", Role::admin, "Starts adding an image's blocks to a host's content cache",
             "WarmCacheRequest", "Cache", "", 202, on_chosen_host<warm_cache>, false, "AgentChoice"}),
      named("clearCache", {"POST", "/v1/cache/clear", Role::admin, "Deletes the blocks in a host's content cache",
                           "ClearCacheRequest", "Cache", "", 200, on_chosen_host<clear_cache>, false, "AgentChoice"}),
      named("listReplications", {"GET", "/v1/replications", Role::viewer, "All replicated guests", "", "Replication",
                                 "replications", 200, get_replications, here, "ReplicationQuery"}),
      named("getReplication",
            {"GET", "/v1/guests/{guest}/replication", Role::viewer, "A guest's replication, with its recovery points",
             "", "Replication", "", 200, get_replication, here}),
      named("replicateGuest",
            {"PUT", "/v1/guests/{guest}/replication", Role::mover, "Starts replication, or changes its settings",
             "ReplicationRequest", "Replication", "", 200, put_replication, here}),
      named("stopReplication",
            {"DELETE", "/v1/guests/{guest}/replication", Role::mover, "Stops replication, and deletes the replica", "",
             "Replication", "", 200, delete_replication, false, "StopReplicationOptions"}),
      named("verifyReplica", {"POST", "/v1/guests/{guest}/replication/verify", Role::mover,
                              "Compares the replica with the guest's disks, and repairs it", "", "Replication", "", 202,
                              verify_replica, here}),
      named("scrubReplica", {"POST", "/v1/guests/{guest}/replication/scrub", Role::mover,
                             "Checks the replica against its digests; the next round repairs any damage", "",
                             "Replication", "", 202, scrub_replica, here}),
      named("commitFailover", {"POST", "/v1/guests/{guest}/replication/commit", Role::mover,
                               "Deletes the recovery points that were kept after a failover", "", "Replication", "",
                               200, commit_failover, here}),
      named("discardPreservedDisks", {"POST", "/v1/guests/{guest}/replication/discard", Role::admin,
                                      "Deletes the disks that a guest had before a failover", "", "Replication", "",
                                      200, discard_preserved, here}),
      named("createSync", {"POST", "/v1/guests/{guest}/syncs", Role::mover, "Makes a recovery point now", "SyncRequest",
                           "Sync", "", 202, post_sync, here}),
      named("getSync", {"GET", "/v1/guests/{guest}/syncs/{id}", Role::viewer, "Whether that recovery point exists", "",
                        "Sync", "", 200, get_sync, here}),
      named("listArchives", {"GET", "/v1/archives", Role::viewer, "All guests that are replicated to buckets", "",
                             "Archive", "archives", 200, get_archives, here}),
      named("getArchive", {"GET", "/v1/guests/{guest}/archive", Role::viewer, "A guest's replication to a bucket", "",
                           "Archive", "", 200, get_archive, here}),
      named("archiveGuest", {"PUT", "/v1/guests/{guest}/archive", Role::mover,
                             "Starts replication to a bucket, or changes its settings", "ArchiveRequest", "Archive", "",
                             200, put_archive, here}),
      named("stopArchive",
            {"DELETE", "/v1/guests/{guest}/archive", Role::mover,
             "Stops replication to a bucket; its recovery points stay", "", "Archive", "", 200, delete_archive}),
      named("getBucket", {"GET", "/v1/bucket", Role::viewer, "The guests and recovery points in a bucket", "", "Bucket",
                          "", 200, get_bucket, here, "BucketQuery"}),
      named("createBucketMaintenance",
            {"POST", "/v1/bucket/maintenance", Role::mover, "Checks or prunes the archives in a bucket",
             "BucketMaintenanceRequest", "BucketMaintenance", "", 202, post_bucket_maintenance, here}),
      named("getBucketMaintenance",
            {"GET", "/v1/bucket/maintenance/{id}", Role::viewer, "The progress or result of a check or pruning", "",
             "BucketMaintenance", "", 200, get_bucket_maintenance, here}),
      named("createBucketRecovery",
            {"POST", "/v1/recoveries", Role::mover, "Restores, drills or verifies a recovery point in a bucket",
             "BucketRecoveryRequest", "BucketRecovery", "", 202, post_bucket_recovery, here}),
      named("getBucketRecovery",
            {"GET", "/v1/recoveries/{id}", Role::viewer, "The progress or result of a recovery from a bucket", "",
             "BucketRecovery", "", 200, get_bucket_recovery, here}),
      named("createFailover", {"POST", "/v1/failovers", Role::mover, "Starts guests from their replicas",
                               "FailoverRequest", "Failovers", "", 202, post_failover, here}),
      named("createDrill", {"POST", "/v1/drills", Role::mover, "Boots replicas in isolation, and checks them",
                            "DrillRequest", "Drills", "", 202, post_drill, here}),
      named("listRules", {"GET", "/v1/rules", Role::viewer, "Placement rules (affinity and anti-affinity)", "", "Rule",
                          "rules", 200, get_rules}),
      named("createRule", {"POST", "/v1/rules", Role::admin, "Adds a placement rule for future plans", "RuleOrder",
                           "Rule", "", 201, post_rule}),
      named("deleteRule",
            {"DELETE", "/v1/rules/{id}", Role::admin, "Removes a placement rule", "", "Rule", "", 200, delete_rule}),
      named("getRegistry", {"GET", "/v1/registry", Role::viewer, "Registry status, as seen by this host", "",
                            "Registry", "", 200, on_chosen_host<get_registry>, false, "AgentChoice"}),
      named("beginRegistry",
            {"POST", "/v1/registry/begin", Role::admin, "Creates a registry with this host as its first member", "",
             "Registry", "", 201, on_chosen_host<begin_registry>, false, "AgentChoice"}),
      named("leaveRegistry",
            {"POST", "/v1/registry/leave", Role::admin, "Gives up this host's vote and discards its registry state", "",
             "Registry", "", 200, on_chosen_host<leave_registry>, false, "AgentChoice"}),
      named("recoverRegistry",
            {"POST", "/v1/registry/recover", Role::admin,
             "Recovers from permanent quorum loss with this host's state; entries that only the lost voters had are "
             "discarded",
             "", "Registry", "", 200, on_chosen_host<recover_registry>, false, "AgentChoice"}),
      named("markHostLost", {"POST", "/v1/hosts/{name}/lost", Role::admin,
                             "Confirms that a host is powered off; its hand-overs are resolved without it", "",
                             "Registry", "", 200, lose_host}),
      named("markHostBack", {"POST", "/v1/hosts/{name}/back", Role::admin, "Lets a host that was marked as lost rejoin",
                             "", "Registry", "", 200, return_host}),
      named("removeHost", {"POST", "/v1/hosts/{name}/remove", Role::admin,
                           "Removes a dead host, and revokes its certificates", "", "Registry", "", 200, remove_host}),
      named("getHealth", {"GET", "/v1/health", Role::viewer, "Problems of the hosts and the cluster, with remedies", "",
                          "Health", "", 200, get_health, here}),
      named("getSlo", {"GET", "/v1/slo", Role::viewer, "Availability, error budgets and incidents", "", "Slo", "", 200,
                       get_slo, false, "SloQuery"}),
      named("getEvidence", {"GET", "/v1/evidence", Role::admin, "A signed bundle of audit evidence", "", "Evidence", "",
                            200, get_evidence, false, "PeriodQuery"}),
      named("getHostEvidence", {"GET", "/v1/evidence/host", Role::admin, "This host's audit log and software", "",
                                "HostEvidence", "", 200, get_host_evidence, false, "PeriodQuery"}),
      named("getHistory", {"GET", "/v1/history", Role::admin, "The history segments that this host stores", "",
                           "HistoryIndex", "", 200, get_history, false, "PeriodQuery"}),
      named("getHistorySegment", {"GET", "/v1/history/{id}", Role::admin, "The lines of a history segment", "",
                                  "HistoryText", "", 200, get_history_segment, false, "HistoryTextQuery"}),
      named("getBackup", {"GET", "/v1/backup", Role::admin, "Rules, protected guests and revocations", "", "Backup", "",
                          200, get_backup}),
      named("restoreBackup",
            {"POST", "/v1/restore", Role::admin, "Adds what the cluster lacks of a backup; starts and removes nothing",
             "Backup", "Restore", "", 200, post_restore, false, "RestoreOptions"}),
      named("getPki", {"GET", "/v1/pki", Role::viewer, "Revocations, and the progress of a CA rotation", "", "Pki", "",
                       200, get_pki}),
      named("revokeCertificates", {"POST", "/v1/pki/revocations", Role::admin, "Revokes certificates on all hosts",
                                   "RevocationRequest", "Pki", "", 200, post_revocation}),
      named("renewCertificate",
            {"POST", "/v1/pki/renewals", Role::admin, "For agents only: renews the caller's certificate",
             "RenewalRequest", "Renewal", "", 200, post_renewal}),
      named("startRotation", {"POST", "/v1/pki/rotation", Role::admin,
                              "Creates a new CA on this host, and reissues all host certificates", "", "Pki", "", 202,
                              on_chosen_host<start_rotation>, false, "AgentChoice"}),
      named("finishRotation", {"POST", "/v1/pki/rotation/finish", Role::admin, "Ends the trust in all other CAs", "",
                               "Pki", "", 202, finish_rotation}),
      named("joinCluster", {"POST", "/v1/join", Role::unsaid,
                            "Adds a host that authenticates with an invitation instead of a certificate", "JoinRequest",
                            "Membership", "", 201, post_join}),
      named("getEdgeStatus", {"GET", "/v1/edge", Role::viewer, "The edge hosts, or the uplink of this edge host", "",
                              "EdgeStatus", "", 200, get_edge}),
      named("createEdgePermit",
            {"POST", "/v1/edge/permits", Role::admin, "For agents only: allows an edge host to send one guest",
             "EdgePermit", "EdgePermit", "", 201, post_edge_permit}),
      named("getTrace", {"GET", "/v1/traces/{id}", Role::viewer, "The trace of a migration or plan, by its ID", "",
                         "Trace", "", 200, get_trace, here}),
      named("getStoredRequest",
            {"GET", "/v1/requests/{id}", Role::admin, "For agents only: the stored response for an idempotency key", "",
             "StoredRequest", "", 200, get_request}),
      named("streamEvents", {"GET", "/v1/events", Role::viewer,
                             "The full state followed by changes, as server-sent events", "", "", "", 200, get_events}),
      named("getOpenapi",
            {"GET", "/v1/openapi.json", Role::viewer, "This OpenAPI document", "", "", "", 200, get_openapi}),
      named("getMetrics",
            {"GET", "/metrics", Role::viewer, "Prometheus metrics of this host", "", "", "", 200, get_metrics}),
      named("getLiveness", {"GET", "/livez", Role::unsaid, "Liveness probe", "", "", "", 200, get_livez}),
      named("getReadiness",
            {"GET", "/readyz", Role::unsaid, "Readiness probe: 200 if the agent accepts migrations, otherwise 503", "",
             "", "", 200, get_readyz}),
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
