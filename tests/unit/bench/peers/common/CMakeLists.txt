# How the benches count their runs.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(NOT DWCP_SYSTEM_PYTHON)
  return()
endif()
add_test(NAME bench.tally COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/tally_test.py)
