# Scenarios with whole agents, run through the program.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(NOT TARGET dwcp::sim OR NOT DWCP_SYSTEM_PYTHON)
  return()
endif()
foreach(name IN ITEMS events failover fast_link fleet lifecycle production shared_link twin)
  add_test(NAME clusters.${name} COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(clusters.${name} PROPERTIES TIMEOUT 600 ENVIRONMENT DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>)
endforeach()
