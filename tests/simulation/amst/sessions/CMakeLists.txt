if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(amst_sessions
  SOURCES acceptor_test.cpp bounds_test.cpp control_test.cpp dialer_test.cpp life_test.cpp played_peer.cpp rdma_test.cpp receiving_test.cpp
          scripted_host.cpp transport_test.cpp
  LIBS dwcp::amst dwcp::sim)
