# A sanitized library would need a sanitized consumer: there is nothing more to learn from that.
if(NOT DWCP_SANITIZE)
  add_test(NAME install.consumer
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/consumer.sh ${PROJECT_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/consumer
      ${PROJECT_SOURCE_DIR})
  set_tests_properties(install.consumer PROPERTIES TIMEOUT 300)
endif()

add_test(NAME install.launcher COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/launcher.sh ${PROJECT_SOURCE_DIR})
set_tests_properties(install.launcher PROPERTIES TIMEOUT 60)
if(TARGET dwcp_program AND TARGET dwcp_ns3)
  add_test(NAME install.program COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/program.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(install.program PROPERTIES TIMEOUT 120)
endif()

find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(DWCP_SYSTEM_PYTHON)
  add_test(NAME install.conflicts COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/conflicts_test.py)
  set_tests_properties(install.conflicts PROPERTIES TIMEOUT 120)
endif()
add_test(NAME install.ci COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ci.sh ${PROJECT_SOURCE_DIR})
set_tests_properties(install.ci PROPERTIES TIMEOUT 120)
add_test(NAME install.nightly COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/nightly.sh ${PROJECT_SOURCE_DIR})
set_tests_properties(install.nightly PROPERTIES TIMEOUT 60)

find_program(DWCP_SHELLCHECK shellcheck)
if(DWCP_SHELLCHECK)
  file(GLOB_RECURSE scripts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/cmake/launch/*.sh ${PROJECT_SOURCE_DIR}/packaging/*.sh
    ${PROJECT_SOURCE_DIR}/packaging/*inst ${PROJECT_SOURCE_DIR}/packaging/*rm ${PROJECT_SOURCE_DIR}/packaging/*.bash
    ${CMAKE_CURRENT_SOURCE_DIR}/*.sh)
  add_test(NAME install.scripts COMMAND ${DWCP_SHELLCHECK} --external-sources --exclude SC1091 ${PROJECT_SOURCE_DIR}/dwcp
    ${PROJECT_SOURCE_DIR}/.ci/run ${scripts})
  set_tests_properties(install.scripts PROPERTIES TIMEOUT 120)
endif()
