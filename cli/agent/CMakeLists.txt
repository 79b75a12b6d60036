# A library of its own, so that its parts are tested without a process. This host's name and exit statuses are shared with
# the other commands.
if(TARGET dwcp::libvirt)
  set(hypervisor hypervisor_libvirt.cpp)
  set(libvirt dwcp::libvirt)
else()
  set(hypervisor hypervisor_none.cpp)
endif()
dwcp_component(cli_agent
  SOURCES api_client.cpp claim.cpp cluster_view.cpp control_client.cpp control_server.cpp follow.cpp http_local.cpp ${hypervisor} log.cpp
    plan_follow.cpp plan_scenario.cpp plan_view.cpp process.cpp staging.cpp view.cpp ../exit_codes.cpp ../cluster/registry_orders.cpp ../cluster/rule_orders.cpp ../transfer/host.cpp process_figures.cpp json_output.cpp clock.cpp forecast_view.cpp
    fence_check.cpp log_limit.cpp reload.cpp ../cluster/backup.cpp ../cluster/cluster_status.cpp ../cluster/host_setup.cpp ../cluster/edge_status.cpp ../cluster/health_view.cpp ../cluster/pki_requests.cpp
    ../cluster/cloud_init.cpp ../cluster/libvirt_daemon.cpp ../replication/direct_restore.cpp ../replication/image_files.cpp ../replication/maintenance.cpp ../replication/restore.cpp
    ../rollout/requests.cpp ../rollout/view.cpp
    ../replication/recovery.cpp ../replication/replicate.cpp ../replication/sync.cpp ../replication/view.cpp
  PUBLIC dwcp::agent dwcp::reports
  PRIVATE dwcp::build_info PkgConfig::libssl PkgConfig::libcrypto ${libvirt} nlohmann_json::nlohmann_json)
# Tests bring another hypervisor; the linker leaves this one out only when it is an object of its own.
set_source_files_properties(${hypervisor} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
dwcp_cold(dwcp_cli_agent)
