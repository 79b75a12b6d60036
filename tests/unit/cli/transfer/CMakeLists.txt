# Two processes as their users run them; killed, starved of disk, and lied to. And what they print.
dwcp_test(cli_transfer RUNS_PROGRAM
  SOURCES ${PROJECT_SOURCE_DIR}/cli/transfer/display.cpp ${PROJECT_SOURCE_DIR}/cli/transfer/report.cpp
    addresses_test.cpp display_test.cpp host_test.cpp kill_test.cpp program_test.cpp report_test.cpp
  LIBS dwcp::cli_agent dwcp::transfer nlohmann_json::nlohmann_json)
