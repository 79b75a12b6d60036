# What users of released versions rely on. Not under a sanitizer: the module and the program are tested as they are released.
dwcp_test(compat SOURCES journal_test.cpp LIBS dwcp::migration dwcp::native)
if(TARGET dwcp_libvirt)
  dwcp_test(compat_calls SOURCES calls_test.cpp LIBS dwcp::libvirt dwcp::model dwcp::native PkgConfig::libvirt)
endif()
if(DWCP_SANITIZE OR NOT TARGET dwcp_program OR NOT TARGET dwcp_ns3)
  return()
endif()
include(Python)
set(path ${PROJECT_SOURCE_DIR}/bindings/python:${PROJECT_BINARY_DIR}/python:${PROJECT_SOURCE_DIR}/tests/api)

# dwcp_compat_test(NAME FILE [CLASS...]): the classes of test_FILE.py, or all of them, as the test compat.NAME.
function(dwcp_compat_test name file)
  add_test(NAME compat.${name} COMMAND ${DWCP_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/test_${file}.py ${ARGN})
  dwcp_timeout(timeout 300)
  set_tests_properties(compat.${name} PROPERTIES TIMEOUT ${timeout} SKIP_REGULAR_EXPRESSION "OK \\(skipped="
    ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>;PYTHONPATH=${path};PYTHONDONTWRITEBYTECODE=1")
endfunction()

foreach(case IN ITEMS commands stored python)
  dwcp_compat_test(${case} ${case})
endforeach()
dwcp_compat_test(names.extension names Extension)
dwcp_compat_test(a435e2f0.files release_a435e2f0 Files)
if(TARGET dwcp_libvirt) # the releases had it
  dwcp_compat_test(names names Names Comparison)
  dwcp_compat_test(names.installed names Installed)
  dwcp_compat_test(version version)
  dwcp_compat_test(cc020838 release_cc020838)
  dwcp_compat_test(a435e2f0.hosts release_a435e2f0 Hosts)
  dwcp_compat_test(a435e2f0.clusters release_a435e2f0 Clusters)
endif()

# Minutes: every public header with all that it includes.
if(TARGET dwcp_libvirt)
  add_test(NAME compat.headers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/headers.sh ${PROJECT_BINARY_DIR})
  set_tests_properties(compat.headers PROPERTIES TIMEOUT 1800 LABELS slow)
endif()
