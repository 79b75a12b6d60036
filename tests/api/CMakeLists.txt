# The HTTP API as clients see it, against `dwcp try`.
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(DWCP_SYSTEM_PYTHON)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.py)
  foreach(file IN LISTS files)
    string(REPLACE _test.py "" name ${file})
    add_test(NAME http.${name} COMMAND ${DWCP_SYSTEM_PYTHON} -B -m unittest ${file} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
    dwcp_timeout(timeout 600)
    set_tests_properties(http.${name} PROPERTIES TIMEOUT ${timeout}
      ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>;DWCP_SANITIZE=${DWCP_SANITIZE}")
  endforeach()
  set_tests_properties(http.bucket http.bucket_safety http.recovery_points http.replication http.site_loss PROPERTIES LABELS slow)
endif()
