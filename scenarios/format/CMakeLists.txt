# Scenario files: typed scenarios. Needs no simulator.
dwcp_component(scenario_format
  SOURCES agent_keys.cpp operations.cpp calendar_times.cpp clock_times.cpp column_units.cpp event_tables.cpp expand.cpp fault_tables.cpp guest_files.cpp host_fault_tables.cpp ineffective_keys.cpp iperf_trace.cpp known_names.cpp load.cpp
    metrics.cpp names.cpp new_scenario.cpp number_table.cpp parties.cpp paths.cpp possible.cpp rate_trace.cpp reference.cpp replicated_vms.cpp replication_tables.cpp sweep.cpp
    table.cpp threshold.cpp topology_tables.cpp trace_columns.cpp trace_samples.cpp vm_tables.cpp world_hash.cpp
  PUBLIC dwcp::base dwcp::config dwcp::engine_keys dwcp::acp_electorate dwcp::itp
  PRIVATE dwcp::agent_file dwcp::model)
dwcp_cold(dwcp_scenario_format)
