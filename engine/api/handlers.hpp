// What the routes do. Internal to this folder.
#pragma once

#include "engine/api/peer_calls.hpp"
#include "engine/api/typed_route.hpp"

namespace dwcp::api {

// What get_cluster() says.
std::string cluster_text(Service& service, const node::ClusterState& state, const Caller& caller);

// What get_state() says, and what events begin with.
std::string state_text(Service& service, Documents& documents, const node::ClusterState& state, const Caller& caller);

// ---- what several of them need
Response list_response(SharedText text);
Task<node::ClusterStatePtr> state_for(Service& service, const Call& call);
// The same for a route with {guest}, whose host is asked first.
Task<node::ClusterStatePtr> state_for_guest(Service& service, const Call& call);
Documents& documents_for(Service& service, const Call& call);

// The problems that this host finds in itself.
Task<node::Findings> local_findings(Service& service);
// Revokes all certificates that were issued for `name` so far.
Task<void> revoke_name(Service& service, std::string name);

// A busy host can miss one request. It gets a second and longer one, unless gossip has found it dead too.
Task<std::string> ask_busy_host(Service& service, std::string host, v1::HttpCall query);
Task<bool> host_answers(Service& service, std::string host);
// Throws Error(ownership_conflict) if the host answers.
Task<void> require_unreachable(Service& service, std::string host);

// The host that a plan would choose for a guest.
Task<std::string> best_place(Service& service, std::string guest);

// Whether what belongs to `host` is this host's matter; if not, to whom the request goes on, as its own answer.
bool is_here(const Service& service, const Call& call, const std::string& host);
Task<Response> pass_on(Service& service, const Call& call, std::string host);
// Runs `handler`, unless a request with the same idempotency key has succeeded or is in progress.
Task<Response> handle_once(Service& service, const Call& call, Handler handler);

// This agent's part in rollouts, until it is cancelled.
Task<void> run_rollouts(Service& service, std::string boot_id);
std::string slo_metrics(Service& service);
security::Revocations revocations_of(node::Node& node);

// The routes of each file of handlers.
std::vector<Route> archive_routes();
std::vector<Route> backup_routes();
std::vector<Route> bucket_job_routes();
std::vector<Route> cache_routes();
std::vector<Route> cluster_routes();
std::vector<Route> cpu_routes();
std::vector<Route> edge_routes();
std::vector<Route> forecast_routes();
std::vector<Route> health_routes();
std::vector<Route> history_routes();
std::vector<Route> idempotency_routes();
std::vector<Route> join_routes();
std::vector<Route> list_routes();
std::vector<Route> migration_routes();
std::vector<Route> pki_routes();
std::vector<Route> plan_routes();
std::vector<Route> maintenance_routes();
std::vector<Route> protection_routes();
std::vector<Route> recovery_routes();
std::vector<Route> registry_routes();
std::vector<Route> replication_routes();
std::vector<Route> rollout_routes();
std::vector<Route> rule_routes();
std::vector<Route> sync_routes();
std::vector<Route> trace_routes();

}  // namespace dwcp::api
