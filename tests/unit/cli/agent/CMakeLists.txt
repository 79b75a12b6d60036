# The program's clients against an agent in this process, whose guests are modelled; and the configuration.
dwcp_test(cli_agent RUNS_PROGRAM
  SOURCES clients_test.cpp cluster_view_test.cpp config_test.cpp joining_test.cpp operators_files_test.cpp
    plan_scenario_test.cpp forecast_view_test.cpp process_test.cpp reference_test.cpp server_test.cpp socket_users_test.cpp view_test.cpp
    ${PROJECT_SOURCE_DIR}/cli/commands/agent.cpp
  LIBS dwcp::cli_agent dwcp::model dwcp::scenario_format CLI11::CLI11 nlohmann_json::nlohmann_json)

# Its parts alone, with a clock, a name service and a driver of their own (stand_ins.hpp).
dwcp_test(cli_agent_parts ALONE
  SOURCES asking_test.cpp claim_test.cpp clock_test.cpp fence_program_test.cpp log_test.cpp peers_test.cpp service_test.cpp settings_test.cpp stand_ins.cpp
    staging_wait_test.cpp views_test.cpp waiting_test.cpp watchdog_device_test.cpp
  LIBS dwcp::cli_agent dwcp::build_info nlohmann_json::nlohmann_json)
foreach(function IN ITEMS _ZNSt6chrono3_V212steady_clock3nowEv getaddrinfo ioctl open poll)
  target_link_options(test_cli_agent_parts PRIVATE LINKER:--wrap=${function})
endforeach()

# The program against a scripted agent, and as an agent itself.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(DWCP_SYSTEM_PYTHON)
  foreach(name IN ITEMS guest_orders plan_orders status witness)
    add_test(NAME cli_agent.${name}
      COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:dwcp_program>)
    dwcp_timeout(timeout 300)
    set_tests_properties(cli_agent.${name} PROPERTIES TIMEOUT ${timeout} ENVIRONMENT DWCP_SANITIZE=${DWCP_SANITIZE})
  endforeach()
endif()
