# What a host foresees of its migrations: simulated hosts do, too, and have no node.
dwcp_component(foresight
  SOURCES foresight.cpp past_moves.cpp processing.cpp
  PUBLIC dwcp::migration dwcp::pba)
dwcp_component(node
  SOURCES calendar.cpp cluster.cpp control_reply.cpp control_request.cpp control_session.cpp door.cpp etcd_watch.cpp fence.cpp fleet_view.cpp job_board.cpp lease.cpp line_splitter.cpp merge.cpp neighbours.cpp node.cpp own_part.cpp plan.cpp plan_moves.cpp plans.cpp refusals.cpp registry.cpp registry_arbiter.cpp restart_book.cpp restart_passing.cpp restart_records.cpp restarts.cpp rule_book.cpp status.cpp
    admission.cpp control_report.cpp forecast.cpp host_book.cpp own_fence.cpp plan_again.cpp plan_book.cpp plan_forecast.cpp plan_heirs.cpp plan_times.cpp plan_waves.cpp restart_room.cpp start_plan.cpp
  PUBLIC dwcp::acp_domain dwcp::acp_etcd dwcp::acp_realm dwcp::ass dwcp::foresight dwcp::itp dwcp::migration dwcp::pba
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::zstd)
dwcp_cold(dwcp_node dwcp_foresight)
