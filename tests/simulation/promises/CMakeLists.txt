# Thirty random paths, in virtual time; README.md has the command for more.
if(DWCP_SANITIZE OR NOT TARGET dwcp_program OR NOT TARGET dwcp_ns3)
  return()
endif()
include(Python)
add_test(NAME promises.of_every_path COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py --worlds 30)
# The last stream of eight carries the devices' state, on lines of 1 to 3 Mbit/s.
add_test(NAME promises.of_narrow_lines COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py --only 72,245,259)
# Guests that take turns on a far line, a stream that crawls when the others are gone, a line that seems narrower than it is.
add_test(NAME promises.of_shared_lines COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py --only 96,122,203,234)
set_tests_properties(promises.of_every_path promises.of_narrow_lines promises.of_shared_lines PROPERTIES TIMEOUT 600
  ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>")
set_tests_properties(promises.of_every_path PROPERTIES LABELS slow)
