if(NOT TARGET dwcp::scenarios OR NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(scenario_runs RUNS_PROGRAM
  SOURCES asked_for_test.cpp flow_test.cpp foretold_test.cpp guests_test.cpp live_test.cpp network_of_ones_own_test.cpp program_test.cpp routes_test.cpp simulated_test.cpp slow_lines_test.cpp timeline_test.cpp
  LIBS dwcp::scenarios nlohmann_json::nlohmann_json
  TIMEOUT 300)
dwcp_test(scenario_flow_suite
  SOURCES flow_suite_test.cpp
  LIBS dwcp::scenarios
  LABELS slow
  TIMEOUT 600)
