# Reports and the cluster's page in a browser. Debian's own Python has selenium; where that or the browser is missing the test is skipped, with a word.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(NOT DWCP_SYSTEM_PYTHON)
  return()
endif()
add_test(NAME browser.cluster
  COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/cluster_test.py $<TARGET_FILE:dwcp_program>)
set_tests_properties(browser.cluster PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77 LABELS release_only)
add_test(NAME browser.jobs COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/jobs_test.py)
set_tests_properties(browser.jobs PROPERTIES TIMEOUT 600 SKIP_RETURN_CODE 77 LABELS slow
  ENVIRONMENT DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>)
add_test(NAME browser.outage COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/outage_test.py)
set_tests_properties(browser.outage PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77 LABELS slow RUN_SERIAL ON
  ENVIRONMENT DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>)
if(NOT TARGET dwcp::sim)
  return()
endif()
add_test(NAME browser.reports
  COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/reports_test.py $<TARGET_FILE:dwcp_program> ${PROJECT_SOURCE_DIR})
set_tests_properties(browser.reports PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77 LABELS slow)
add_test(NAME browser.answer COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/answer_test.py $<TARGET_FILE:dwcp_program>)
set_tests_properties(browser.answer PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77 LABELS release_only)
