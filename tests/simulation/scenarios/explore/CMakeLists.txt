if(NOT TARGET dwcp::explore OR NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(scenario_explorations RUNS_PROGRAM SOURCES program_test.cpp same_run_test.cpp LIBS dwcp::explore TIMEOUT 300
  SLOW Explore*.FindsTheSameHoweverManyRunAtOnce)
