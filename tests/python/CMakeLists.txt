# The module dwcp. A case is a file test_<case>.py; what its packages are missing for is skipped, with a word (run.py).
# Not under a sanitizer: the extension would need a sanitized Python, and the program is tested by other tests.
if(DWCP_SANITIZE OR NOT TARGET dwcp_program OR NOT TARGET dwcp_ns3)
  return()
endif()
include(Python)

# python_case(NAME TIMEOUT)
function(python_case name timeout)
  add_test(NAME python.${name} COMMAND ${DWCP_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${name})
  set(path ${PROJECT_SOURCE_DIR}/bindings/python:${PROJECT_BINARY_DIR}/python)
  set_tests_properties(python.${name} PROPERTIES TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>;DWCP_PYTHON=${DWCP_PYTHON};PYTHONPATH=${path};PYTHONDONTWRITEBYTECODE=1")
endfunction()

python_case(simulate 120)
python_case(forecaster 120)
python_case(scenario 60)
python_case(imports 60)
python_case(workbench 300)
python_case(results 120)
python_case(pictures 120)
python_case(interrupt 120)
python_case(jobs 180)
python_case(explore 180)
python_case(cluster 600)
python_case(docs 900)
python_case(notebooks 900)
python_case(live_parts 60)
python_case(staging_wait 60)
python_case(live 300)
python_case(administration 120)
python_case(calibrate 120)
python_case(monitoring 120)
python_case(alerts 60)
python_case(hde 120)
python_case(qemu_stream 60)
python_case(leaks 300)
python_case(types 300)
python_case(install 900)

# Many worlds and many processes; all that documents and notebooks show.
set_tests_properties(python.calibrate python.cluster python.docs python.explore python.install python.leaks python.notebooks PROPERTIES LABELS slow)

# As python.install, with an extension for which the engine is compiled anew, as for a user who only calls pip.
add_test(NAME python.install_from_nothing COMMAND ${CMAKE_COMMAND} -E env DWCP_TEST_FROM_NOTHING=1
  ${DWCP_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/run.py install)
get_test_property(python.install ENVIRONMENT environment)
set_tests_properties(python.install_from_nothing PROPERTIES TIMEOUT 1800 SKIP_RETURN_CODE 77 LABELS slow
  ENVIRONMENT "${environment}")
