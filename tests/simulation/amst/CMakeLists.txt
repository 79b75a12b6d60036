if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(amst_simulation
  SOURCES binding_test.cpp channels_test.cpp climb_test.cpp congestion_test.cpp end_test.cpp figures_test.cpp flow_test.cpp goodput_test.cpp
          limits_test.cpp meddler.cpp meddling_test.cpp multipath_test.cpp outage_test.cpp rdma_test.cpp security_test.cpp sharing_test.cpp strangers_test.cpp
          tail_test.cpp told_test.cpp two_nodes.cpp
  LIBS dwcp::amst dwcp::sim
  SLOW Goodput.FillsAVeryLongPath Goodput.FillsAPathThatLosesInBursts CongestionByPath.* Phases/CutAt.*/1 Phases/CutAt.*/3
  TIMEOUT 300)
