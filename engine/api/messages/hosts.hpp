// Hosts, guests, paths and health.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/node/state/finding.hpp"

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<node::Presence> = "alive|suspect|dead|unknown";
template <>
inline constexpr std::string_view words_of<node::Running> = "running|paused|off";
template <>
inline constexpr std::string_view words_of<node::Finding::Severity> = "warning|error";

void describe(Table& field, node::HostPrice& price);
void describe(Table& field, node::Hold& hold);
void describe(Table& field, node::ClusterGuest& guest);
void describe(Table& field, node::ClusterPath& path);

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

struct You {
  std::string name = {}, role = {};
  void describe(fields::Table& field);
};

struct ClusterSummary {
  std::string cluster = {}, answered_by = {}, version = {};
  std::optional<You> you = {};
  std::string time = {};
  std::uint64_t hosts = 0, hosts_alive = 0, guests = 0, migrations_running = 0, rollout_revision = 0;
  void describe(fields::Table& field);
};

struct Host {
  std::string name = {};
  node::Presence state = node::Presence::unknown;
  std::optional<Duration> known_ago = {};
  std::string text = {};
  bool has_figures = false;
  node::HostFigures figures = {};
  bool has_place = false;  // the registry may know `figures.place` of a host that has never answered
  void describe(fields::Table& field);
};

struct HoldOptions {
  std::string owner = {}, reason = {};
  void describe(fields::Table& field);
};

struct HostQuery : Paging {
  std::optional<std::string> state = {}, site = {}, rack = {};
  void describe(fields::Table& field);
};

struct GuestQuery : Paging {
  std::optional<std::string> name = {}, host = {}, state = {};
  std::optional<bool> is_protected = {};
  void describe(fields::Table& field);
};

struct PathQuery : Paging {
  std::optional<std::string> from = {}, to = {};
  void describe(fields::Table& field);
};

struct HostCpu {
  std::string host = {}, model = {};
  void describe(fields::Table& field);
};

struct CpuBaseline {
  std::string model = {}, definition = {};
  std::vector<HostCpu> hosts = {};
  std::vector<std::string> missing = {};
  void describe(fields::Table& field);
};

using Severity = node::Finding::Severity;

struct RemedyOperation {
  std::string label = {}, consequence = {}, command = {}, method = {}, path = {}, body = {}, role = {};
  bool destructive = false;
  void describe(fields::Table& field);
};

struct Finding {
  std::string check = {};
  Severity severity = Severity::error;
  std::string host = {}, message = {}, remedy = {};
  std::optional<RemedyOperation> operation = {};
  void describe(fields::Table& field);
};

struct Health {
  bool healthy = false;
  std::vector<std::string> ca_hosts = {};
  std::vector<Finding> findings = {};
  void describe(fields::Table& field);
};

struct Gone {
  std::string kind = {}, key = {};
  void describe(fields::Table& field);
};

struct Trace {
  std::string trace_id = {}, traceparent = {};
  void describe(fields::Table& field);
};

struct StoredRequest {
  std::string digest = {};
  std::optional<unsigned> status = {};
  std::string location = {}, body = {};
  void describe(fields::Table& field);
};

Host host_message(const node::ClusterHost& host, TimePoint now);
node::ClusterHost host_of(Host message, TimePoint now);

template <>
inline constexpr std::string_view list_key<Host> = "hosts";
template <>
inline constexpr std::string_view list_key<node::ClusterGuest> = "guests";
template <>
inline constexpr std::string_view list_key<node::ClusterPath> = "paths";

inline constexpr Operation<ClusterSummary> get_cluster("getCluster", "GET /v1/cluster", Role::viewer, 200,
                                                       "Cluster summary", or_here);
inline constexpr Operation<List<Host>, None, HostQuery> list_hosts("listHosts", "GET /v1/hosts", Role::viewer, 200,
                                                                   "All hosts", or_here);
inline constexpr Operation<Host> get_host("getHost", "GET /v1/hosts/{name}", Role::viewer, 200, "One host", or_here);
inline constexpr Operation<Host, None, HoldOptions> release_host(
    "releaseHost", "POST /v1/hosts/{name}/release", Role::mover, 200,
    "Ends a host's maintenance mode, unless a running plan or a rollout holds it", or_here);
inline constexpr Operation<Host, None, HoldOptions> close_host(
    "closeHost", "POST /v1/hosts/{name}/close", Role::mover, 200,
    "Puts a host in maintenance mode: it accepts no guests until released", or_here);
inline constexpr Operation<List<node::ClusterGuest>, None, GuestQuery> list_guests("listGuests", "GET /v1/guests",
                                                                                   Role::viewer, 200, "All guests",
                                                                                   or_here);
inline constexpr Operation<node::ClusterGuest> get_guest("getGuest", "GET /v1/guests/{guest}", Role::viewer, 200,
                                                         "One guest, by its UUID or name", or_here);
inline constexpr Operation<node::ClusterGuest> protect_guest(
    "protectGuest", "POST /v1/guests/{guest}/protection", Role::mover, 200,
    "Protects a guest: it restarts on another host if its host is lost", or_here);
inline constexpr Operation<node::ClusterGuest> unprotect_guest("unprotectGuest", "DELETE /v1/guests/{guest}/protection",
                                                               Role::mover, 200, "Removes a guest's protection",
                                                               or_here);
inline constexpr Operation<List<node::ClusterPath>, None, PathQuery> list_paths("listPaths", "GET /v1/paths",
                                                                                Role::viewer, 200,
                                                                                "The paths between hosts", or_here);
inline constexpr Operation<CpuBaseline> get_cpu_baseline("getCpuBaseline", "GET /v1/cpu-baseline", Role::viewer, 200,
                                                         "The CPU model that all hosts can run", or_here);
inline constexpr Operation<Health> get_health("getHealth", "GET /v1/health", Role::viewer, 200,
                                              "Problems of the hosts and the cluster, with remedies", or_here);
inline constexpr Operation<Trace> get_trace("getTrace", "GET /v1/traces/{id}", Role::viewer, 200,
                                            "The trace of a migration or plan, by its ID", or_here);
inline constexpr Operation<StoredRequest> get_stored_request(
    "getStoredRequest", "GET /v1/requests/{id}", Role::admin, 200,
    "For agents only: the stored response for an idempotency key");
inline constexpr Operation<None> stream_events("streamEvents", "GET /v1/events", Role::viewer, 200,
                                               "The full state followed by changes, as server-sent events");
inline constexpr Operation<None> get_openapi("getOpenapi", "GET /v1/openapi.json", Role::viewer, 200,
                                             "This OpenAPI document");
inline constexpr Operation<None> get_metrics("getMetrics", "GET /metrics", Role::viewer, 200,
                                             "Prometheus metrics of this host");
inline constexpr Operation<None> get_liveness("getLiveness", "GET /livez", Role::unsaid, 200, "Liveness probe");
inline constexpr Operation<None> get_readiness("getReadiness", "GET /readyz", Role::unsaid, 200,
                                               "Readiness probe: 200 if the agent accepts migrations, otherwise 503");

}  // namespace dwcp::api::v1
