if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(simulation_platform
  SOURCES cut_test.cpp chaos_test.cpp determinism_test.cpp
  LIBS dwcp::sim
  SLOW Chaos.TwentySeeds)
# The same for the flow model.
dwcp_test(simulation_platform_flow
  SOURCES cut_test.cpp chaos_test.cpp determinism_test.cpp
  LIBS dwcp::sim
  ENVIRONMENT DWCP_TEST_FLOW=1)
