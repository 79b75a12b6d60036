if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(unit_sim
  SOURCES byzantine_test.cpp clock_test.cpp compute_test.cpp congestion_test.cpp datagram_test.cpp isolate_test.cpp process_test.cpp rare_paths_test.cpp storage_test.cpp stream_test.cpp
    event_queue_test.cpp timer_test.cpp topology_test.cpp wire_test.cpp world_test.cpp
  LIBS dwcp::sim)
# What holds for any way to carry streams, for the flow model.
dwcp_test(unit_sim_flow_port
  SOURCES congestion_test.cpp datagram_test.cpp process_test.cpp stream_test.cpp world_test.cpp
  LIBS dwcp::sim
  ENVIRONMENT DWCP_TEST_FLOW=1)
