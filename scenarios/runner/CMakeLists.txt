# From scenarios to results. The simulated world needs ns-3; without it only live worlds run.
if(TARGET dwcp::sim)
  set(simulation archive_audit.cpp limit_meter.cpp link_load.cpp link_series.cpp link_totals.cpp sim_availability.cpp sim_buckets.cpp sim_edge.cpp sim_faults.cpp sim_fencing.cpp sim_guests.cpp sim_host.cpp sim_link_faults.cpp sim_links.cpp sim_network.cpp qemu_migration.cpp qemu_world.cpp sim_releases.cpp sim_replication.cpp sim_series.cpp simulation.cpp traffic.cpp)
  set(simulator dwcp::sim)
else()
  set(simulation no_simulator.cpp)
endif()
# Jobs, events and results.
dwcp_component(runner
  SOURCES aggregate.cpp allocator.cpp cluster_plan.cpp engine_config.cpp event_log.cpp experiment.cpp fault_plan.cpp foreign_forecaster.cpp foreteller.cpp guests.cpp interrupt.cpp job.cpp job_queue.cpp judge.cpp line_channel.cpp
    migration_metrics.cpp migration_tracker.cpp progress_series.cpp requests.cpp resident.cpp result_folder.cpp runner.cpp shell_words.cpp suite.cpp throughput.cpp
    outages.cpp progress_meter.cpp replication_tracker.cpp workload.cpp
  PUBLIC dwcp::itp dwcp::scenario_format dwcp::checkers dwcp::reports dwcp::migration dwcp::foresight dwcp::model
  PRIVATE dwcp::build_info PkgConfig::zstd PkgConfig::lz4)
# The worlds, their hosts and their operator.
dwcp_component(scenarios
  SOURCES alternatives.cpp live.cpp live_host.cpp live_network.cpp live_report.cpp worlds.cpp ${simulation}
    ../hosts/host_agent.cpp ../hosts/memory_system.cpp ../hosts/nat.cpp ../hosts/provisioning.cpp ../hosts/reachability.cpp
    ../operator/cache_events.cpp
    ../operator/administration.cpp ../operator/client.cpp ../operator/migrations.cpp ../operator/plans.cpp ../operator/player.cpp ../operator/replication.cpp ../operator/request_bodies.cpp ../operator/status_check.cpp
    ../operator/review.cpp ../operator/rollouts.cpp
  PUBLIC dwcp::runner dwcp::agent
  PRIVATE ${simulator})
dwcp_warm(dwcp_runner dwcp_scenarios)
