dwcp_test(node SOURCES certificates_test.cpp control_request_test.cpp etcd_watch_test.cpp guest_rules_test.cpp job_board_test.cpp line_splitter_test.cpp merge_test.cpp moved_peer_test.cpp neighbours_test.cpp node_test.cpp plan_test.cpp recovery_test.cpp registry_arbiter_test.cpp host_book_test.cpp restart_book_test.cpp
    admission_test.cpp egress_test.cpp forecast_test.cpp past_moves_test.cpp plan_book_test.cpp plan_times_test.cpp restaging_test.cpp staging_test.cpp
    trusted_peers_test.cpp address_table_test.cpp reconcile_test.cpp tcp_buffers_test.cpp worker_pool_check_test.cpp guest_loads_test.cpp window_test.cpp
    maintenance_test.cpp failover_jobs_test.cpp pending_requests_test.cpp
  LIBS dwcp::node dwcp::native dwcp::model nlohmann_json::nlohmann_json)
if(TARGET dwcp::sim)
  dwcp_test(stall_guard SOURCES stall_guard_test.cpp LIBS dwcp::node dwcp::sim)
endif()
