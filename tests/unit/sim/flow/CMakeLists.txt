if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(unit_sim_flow
  SOURCES ledger_test.cpp max_min_test.cpp network_test.cpp transport_test.cpp
  LIBS dwcp::sim)
