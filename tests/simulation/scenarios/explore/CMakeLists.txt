if(NOT TARGET dwcp::explore OR NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(scenario_explorations SOURCES program_test.cpp same_run_test.cpp LIBS dwcp::explore TIMEOUT 300
  SLOW Explore*.FindsTheSameHoweverManyRunAtOnce)
target_compile_definitions(test_scenario_explorations PRIVATE DWCP_PROGRAM="$<TARGET_FILE:dwcp_program>")
add_dependencies(test_scenario_explorations dwcp_program)
