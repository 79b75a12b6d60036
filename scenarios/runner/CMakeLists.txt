# From scenarios to results. The simulated world needs ns-3; without it only live worlds run.
if(TARGET dwcp::sim)
  set(simulation link_series.cpp link_totals.cpp sim_faults.cpp sim_guests.cpp sim_host.cpp sim_link_faults.cpp sim_links.cpp sim_series.cpp simulation.cpp traffic.cpp)
  set(simulated sim_registry.cpp simulated.cpp)
  set(simulator dwcp::sim)
else()
  set(simulated no_simulator.cpp)
endif()
# Without clusters and live worlds: what a fresh checkout builds first (cli/CMakeLists.txt).
dwcp_component(runner
  SOURCES aggregate.cpp allocator.cpp cluster_plan.cpp credentials.cpp engine_config.cpp event_log.cpp experiment.cpp fault_plan.cpp foreign_forecaster.cpp foreteller.cpp guests.cpp interrupt.cpp job.cpp judge.cpp line_channel.cpp
    migration_metrics.cpp movements.cpp player.cpp progress_series.cpp requests.cpp resident.cpp sample.cpp result_folder.cpp runner.cpp shell_words.cpp suite.cpp throughput.cpp ${simulation}
  PUBLIC dwcp::itp dwcp::scenario_format dwcp::checkers dwcp::reports dwcp::migration dwcp::foresight dwcp::model
  PRIVATE dwcp::build_info PkgConfig::zstd PkgConfig::lz4 ${simulator})
dwcp_component(scenarios
  SOURCES live.cpp live_host.cpp live_network.cpp live_report.cpp worlds.cpp ${simulated}
  PUBLIC dwcp::runner dwcp::node
  PRIVATE dwcp::native ${simulator})
dwcp_cold(dwcp_runner dwcp_scenarios)
