find_path(VALIJSON_INCLUDE valijson/validator.hpp HINTS ${DWCP_DEPS}/include REQUIRED)
dwcp_test(scenario_format
  SOURCES expand_test.cpp fleet_language_test.cpp load_test.cpp ones_own_test.cpp paths_test.cpp rate_trace_mutation_test.cpp rate_trace_test.cpp reference_test.cpp schema_validator.cpp sweep_test.cpp threshold_test.cpp world_hash_test.cpp
    wrong_files_test.cpp yaml_test.cpp
  LIBS dwcp::scenario_format dwcp_rate_trace_check)
target_include_directories(test_workbench SYSTEM PRIVATE ${VALIJSON_INCLUDE})
