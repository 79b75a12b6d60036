if(NOT TARGET dwcp_sim_tcp)
  return()
endif()
dwcp_test(sim_tcp_models
  SOURCES bbr_model_test.cpp cubic_model_test.cpp scoreboard_test.cpp
  LIBS dwcp::sim_tcp
  SLOW Bulk.EightFlowsFill*)
dwcp_test(sim_tcp
  SOURCES bulk_test.cpp bulk_world.cpp connection_test.cpp
  LIBS dwcp::sim_tcp
  SLOW Bulk.EightFlowsFill*IntercontinentalLink)
