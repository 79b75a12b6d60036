# headers.alone: every header of the product compiles alone, so that an include never depends on what stood above it.
# headers.plan: what that is shown by finds the include that is missing.
if(DWCP_SANITIZE)
  return()
endif()
include(Python)
if(NOT DWCP_PYTHON)
  return()
endif()
set(folders agent config engine hypervisor reports cli)
if(TARGET dwcp_ns3)
  list(APPEND folders sim scenarios)
endif()

# An empty source tells the flags that a user of all components has.
set(source ${CMAKE_CURRENT_BINARY_DIR}/flags.cpp)
file(CONFIGURE OUTPUT ${source} CONTENT "")
add_library(header_flags OBJECT ${source})
get_property(components GLOBAL PROPERTY DWCP_COMPONENTS)
target_link_libraries(header_flags PRIVATE dwcp_options ${components} CLI11::CLI11)
target_compile_options(header_flags PRIVATE -O0 -g0)
set_target_properties(header_flags PROPERTIES EXPORT_COMPILE_COMMANDS ON)
set(flags ${source} ${PROJECT_BINARY_DIR}/compile_commands.json)

add_test(NAME headers.alone COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/check.py ${flags}
  ${CMAKE_CURRENT_BINARY_DIR}/passed ${folders})
# With --slow: it takes minutes when it is new.
set_tests_properties(headers.alone PROPERTIES TIMEOUT 3600 COST 1000 LABELS slow)
add_test(NAME headers.plan COMMAND ${DWCP_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_plan.py ${flags})
set_tests_properties(headers.plan PROPERTIES TIMEOUT 120)
