include(ClusterPage)
set(page ${PROJECT_BINARY_DIR}/generated/cluster_page.cpp)
dwcp_cluster_page(${page})
set_source_files_properties(${page} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # large, and made again with every script
dwcp_component(cli_page
  SOURCES agent_failover.cpp agent_tls.cpp agent_way.cpp browser.cpp door.cpp server.cpp ${page}
  PUBLIC dwcp::api PRIVATE dwcp::cli_agent dwcp::native dwcp::reports)
dwcp_cold(dwcp_cli_page)
