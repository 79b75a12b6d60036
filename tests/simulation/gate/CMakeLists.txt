if(NOT TARGET dwcp::scenarios OR NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(gate_program RUNS_PROGRAM
  SOURCES gate_program_test.cpp
  LIBS dwcp::base nlohmann_json::nlohmann_json
  TIMEOUT 300)
