# The file format alone: scenario files embed it.
dwcp_component(agent_file
  SOURCES config.cpp config_table.cpp
  PUBLIC dwcp::config dwcp::engine_keys)
dwcp_component(agent
  SOURCES agent.cpp edge_role.cpp hook_settings.cpp services.cpp settings.cpp settings_summary.cpp span_exporter.cpp
    credentials/credential_files.cpp credentials/credential_watch.cpp credentials/voter_secret.cpp
    credentials/ca_rotation.cpp credentials/certificate_manager.cpp credentials/local_ca.cpp membership/identity.cpp membership/quorum_file.cpp
    buckets/access.cpp buckets/credentials.cpp buckets/dialect.cpp buckets/http.cpp buckets/http_store.cpp buckets/open.cpp
    buckets/past_store.cpp buckets/rejection.cpp buckets/replies.cpp buckets/requests.cpp
    system.cpp membership/admission.cpp membership/enrollment.cpp membership/host_files.cpp membership/invitations.cpp membership/join_connection.cpp
    native/addresses.cpp native/fence_program.cpp native/peers.cpp native/program.cpp native/software.cpp native/system.cpp native/watchdog_device.cpp native/written_files.cpp
  PUBLIC dwcp::agent_file dwcp::api dwcp::node dwcp::native
  PRIVATE dwcp::build_info PkgConfig::libssl PkgConfig::libcrypto PkgConfig::libcurl PkgConfig::pugixml)
dwcp_cold(dwcp_agent_file dwcp_agent)
