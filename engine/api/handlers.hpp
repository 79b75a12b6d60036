// What the routes do. Internal to this folder.
#pragma once

#include "engine/api/routes.hpp"

namespace dwcp::api {

// What get_cluster() says.
std::string cluster_text(Service& service, const node::ClusterState& state, const Caller& caller);

// What get_state() says, and what events begin with.
std::string state_text(Service& service, Documents& documents, const node::ClusterState& state, const Caller& caller);

// ---- what several of them need
Response text_response(std::string text, unsigned status = 200, std::string type = "application/json");
Response list_response(SharedText text);
Task<node::ClusterStatePtr> state_for(Service& service, const Call& call);
Documents& documents_for(Service& service, const Call& call);

// The problems that this host finds in itself.
Task<node::Findings> local_findings(Service& service);
// Revokes all certificates that were issued for `name` so far.
Task<void> revoke_name(Service& service, std::string name);

Task<bool> host_answers(Service& service, std::string host);
// Throws Error(ownership_conflict) if the host answers.
Task<void> require_unreachable(Service& service, std::string host);

// The host that a plan would choose for a guest.
Task<std::string> best_place(Service& service, std::string guest);

// Whether what belongs to `host` is this host's matter; if not, to whom the request goes on, as its own answer.
bool is_here(const Service& service, const Call& call, const std::string& host);
Task<Response> pass_on(Service& service, const Call& call, std::string host);
// Runs `handler` on the host that "?host=" names.
Task<Response> handle_on_chosen_host(Service& service, const Call& call, Handler handler);
// Runs `handler`, unless a request with the same idempotency key has succeeded or is in progress.
Task<Response> handle_once(Service& service, const Call& call, Handler handler);

Task<Response> get_cluster(Service& service, const Call& call);
Task<Response> get_state(Service& service, const Call& call);
Task<Response> get_hosts(Service& service, const Call& call);
Task<Response> get_host(Service& service, const Call& call);
Task<Response> get_guests(Service& service, const Call& call);
Task<Response> get_guest(Service& service, const Call& call);
Task<Response> get_forecast(Service& service, const Call& call);
Task<Response> get_disk_index(Service& service, const Call& call);
Task<Response> get_paths(Service& service, const Call& call);
Task<Response> get_migrations(Service& service, const Call& call);
Task<Response> get_migration(Service& service, const Call& call);
Task<Response> post_migration(Service& service, const Call& call);
Task<Response> delete_migration(Service& service, const Call& call);
Task<Response> tune_migration(Service& service, const Call& call);
Task<Response> switch_over_migration(Service& service, const Call& call);
Task<Response> get_cpu_baseline(Service& service, const Call& call);
Task<Response> get_plans(Service& service, const Call& call);
Task<Response> get_plan(Service& service, const Call& call);
Task<Response> post_plan(Service& service, const Call& call);
Task<Response> run_plan(Service& service, const Call& call);
Task<Response> switch_over_plan(Service& service, const Call& call);
Task<Response> delete_plan(Service& service, const Call& call);
Task<Response> release_host(Service& service, const Call& call);
Task<Response> close_host(Service& service, const Call& call);
Task<Response> get_rules(Service& service, const Call& call);
Task<Response> post_rule(Service& service, const Call& call);
Task<Response> delete_rule(Service& service, const Call& call);
Task<Response> get_registry(Service& service, const Call& call);
Task<Response> begin_registry(Service& service, const Call& call);
Task<Response> leave_registry(Service& service, const Call& call);
Task<Response> recover_registry(Service& service, const Call& call);
Task<Response> lose_host(Service& service, const Call& call);
Task<Response> return_host(Service& service, const Call& call);
Task<Response> protect_guest(Service& service, const Call& call);
Task<Response> unprotect_guest(Service& service, const Call& call);
Task<Response> get_health(Service& service, const Call& call);
Task<Response> remove_host(Service& service, const Call& call);
Task<Response> get_pki(Service& service, const Call& call);
Task<Response> post_revocation(Service& service, const Call& call);
Task<Response> post_renewal(Service& service, const Call& call);
Task<Response> start_rotation(Service& service, const Call& call);
Task<Response> finish_rotation(Service& service, const Call& call);
Task<Response> get_backup(Service& service, const Call& call);
Task<Response> post_restore(Service& service, const Call& call);
Task<Response> post_join(Service& service, const Call& call);
Task<Response> get_request(Service& service, const Call& call);
Task<Response> get_trace(Service& service, const Call& call);
Task<Response> get_events(Service& service, const Call& call);
Task<Response> get_openapi(Service& service, const Call& call);
Task<Response> get_metrics(Service& service, const Call& call);
Task<Response> get_livez(Service& service, const Call& call);
Task<Response> get_readyz(Service& service, const Call& call);

}  // namespace dwcp::api
