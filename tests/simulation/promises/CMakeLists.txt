# Thirty random paths, in virtual time; README.md has the command for more.
if(DWCP_SANITIZE OR NOT TARGET dwcp_program OR NOT TARGET dwcp_ns3)
  return()
endif()
include(Python)
add_test(NAME promises.of_every_path COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py --worlds 30)
set_tests_properties(promises.of_every_path PROPERTIES TIMEOUT 600
  ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>")
