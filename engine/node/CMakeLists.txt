# Forecasts without I/O, usable without a node.
dwcp_component(foresight
  SOURCES forecasts/foresight.cpp forecasts/past_moves.cpp forecasts/processing.cpp
  PUBLIC dwcp::migration dwcp::pba)
dwcp_component(rollout
  SOURCES rollout/cluster_version.cpp rollout/commands.cpp rollout/context.cpp rollout/gate.cpp rollout/hook_runner.cpp rollout/record.cpp
    rollout/schedule.cpp rollout/service.cpp rollout/staging.cpp rollout/steps.cpp rollout/store.cpp rollout/trial.cpp rollout/window.cpp
  PUBLIC dwcp::node
  PRIVATE PkgConfig::zstd)
dwcp_cold(dwcp_rollout)
dwcp_component(node
  SOURCES
    state/calendar.cpp state/merge.cpp state/policy.cpp
    messages/control.cpp messages/control_reply.cpp messages/control_report.cpp messages/control_request.cpp messages/job_report.cpp
    messages/order.cpp messages/report.cpp
    host/address_table.cpp host/door.cpp host/edge_hosts.cpp host/job_board.cpp host/neighbours.cpp host/registry_arbiter.cpp host/pending_requests.cpp host/stall_guard.cpp
    ha/actuator.cpp ha/census.cpp ha/fence.cpp ha/host_book.cpp ha/housekeeping.cpp ha/lease.cpp ha/lease_relay.cpp ha/local_guests.cpp ha/local_state.cpp ha/protection_store.cpp ha/reconcile.cpp ha/reconciler.cpp ha/refusals.cpp ha/restart_book.cpp ha/restarts.cpp ha/start_plan.cpp ha/takeover.cpp
    registry/etcd_watch.cpp registry/membership.cpp registry/registry.cpp registry/revocation_list.cpp
    cache/host_cache.cpp
    replication/context.cpp replication/drills.cpp replication/durable_jobs.cpp replication/failover_jobs.cpp replication/failovers.cpp replication/preflight.cpp replication/replicas.cpp replication/scrubs.cpp replication/sources.cpp replication/worker.cpp
    archives/key_checks.cpp archives/maintenance_jobs.cpp archives/recoveries.cpp archives/start_guard.cpp archives/uploads.cpp archives/writer_id.cpp
    recovery/service.cpp
    staging/restaging.cpp staging/schedules.cpp staging/staged_jobs.cpp staging/stored_orders.cpp
    forecasts/admission.cpp forecasts/egress.cpp forecasts/forecast.cpp forecasts/past_reports.cpp
    assembly/edge_destination.cpp assembly/node.cpp assembly/order_policy.cpp assembly/status.cpp
    view/cluster.cpp view/guest_loads.cpp view/own_part.cpp view/replications.cpp
    plans/fleet_view.cpp plans/plan.cpp plans/plan_again.cpp plans/plan_book.cpp plans/plan_cost.cpp plans/plan_forecast.cpp plans/plan_heirs.cpp plans/plan_holds.cpp plans/plan_leftovers.cpp plans/plan_moves.cpp plans/plan_options.cpp plans/plan_redirects.cpp plans/plan_schedule.cpp plans/plan_staging.cpp plans/plan_times.cpp plans/plan_turns.cpp plans/plan_waves.cpp plans/plans.cpp plans/replica_placement.cpp plans/rule_book.cpp
    health/cluster_health.cpp health/host_health.cpp health/replication_health.cpp
    control/control_session.cpp control/line_splitter.cpp
  PUBLIC dwcp::acp_domain dwcp::acp_etcd dwcp::acp_realm dwcp::archive dwcp::ass dwcp::edge dwcp::fields dwcp::foresight dwcp::itp dwcp::migration dwcp::pba dwcp::replication
  PRIVATE PkgConfig::zstd)
target_include_directories(dwcp_node INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/cmake/forwarding>)
dwcp_warm(dwcp_node dwcp_foresight)
