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
    assembly/address_table.cpp assembly/door.cpp assembly/etcd_watch.cpp assembly/job_board.cpp assembly/membership.cpp assembly/neighbours.cpp assembly/node.cpp assembly/registry.cpp assembly/registry_arbiter.cpp assembly/revocation_list.cpp assembly/status.cpp
    health/cluster_health.cpp health/host_health.cpp health/replication_health.cpp
    view/calendar.cpp view/cluster.cpp view/edge_hosts.cpp view/guest_loads.cpp view/merge.cpp view/own_part.cpp view/replica_placement.cpp view/replications.cpp
    plans/fleet_view.cpp plans/plan.cpp plans/plan_again.cpp plans/plan_book.cpp plans/plan_forecast.cpp plans/plan_heirs.cpp plans/plan_moves.cpp plans/plan_options.cpp plans/plan_times.cpp plans/plan_waves.cpp plans/plans.cpp plans/rule_book.cpp
    forecasts/admission.cpp forecasts/forecast.cpp
    cache/host_cache.cpp staging/staged_jobs.cpp staging/stored_orders.cpp plans/plan_staging.cpp plans/plan_turns.cpp
    archives/maintenance_jobs.cpp archives/recoveries.cpp archives/start_guard.cpp archives/uploads.cpp archives/writer_id.cpp plans/plan_cost.cpp
    ha/actuator.cpp ha/census.cpp ha/fence.cpp ha/host_book.cpp ha/housekeeping.cpp ha/lease.cpp ha/lease_relay.cpp ha/local_guests.cpp ha/local_state.cpp ha/protection_store.cpp ha/reconcile.cpp ha/reconciler.cpp ha/refusals.cpp ha/restart_book.cpp ha/restarts.cpp ha/start_plan.cpp ha/takeover.cpp
    replication/context.cpp replication/drills.cpp replication/failovers.cpp replication/policy.cpp replication/replicas.cpp replication/service.cpp replication/sources.cpp
    replication/preflight.cpp replication/scrubs.cpp replication/worker.cpp
    control/control_reply.cpp control/control_report.cpp control/control_request.cpp control/control_session.cpp control/line_splitter.cpp
  PUBLIC dwcp::acp_domain dwcp::acp_etcd dwcp::acp_realm dwcp::archive dwcp::ass dwcp::edge dwcp::foresight dwcp::itp dwcp::migration dwcp::pba dwcp::replication
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::zstd)
dwcp_warm(dwcp_node dwcp_foresight)
