# What the migration bench makes of perf's samples, and of runs that fail.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(NOT DWCP_SYSTEM_PYTHON)
  return()
endif()
add_test(NAME bench.migration.causes COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/causes_test.py)
add_test(NAME bench.migration.failures COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/failures_test.py)
