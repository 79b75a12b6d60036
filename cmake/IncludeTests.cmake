# Run by ctest for each test program, with `program`, `stem` and `cmake` set: adds its cases, and lists them again if they are outdated.
if(NOT EXISTS ${program})
  get_filename_component(name ${program} NAME)
  add_test(${name}_NOT_BUILT ${name}_NOT_BUILT)
  return()
endif()
if(${program} IS_NEWER_THAN ${stem}.cmake OR ${stem}-suites.cmake IS_NEWER_THAN ${stem}.cmake)
  execute_process(COMMAND ${cmake} -Dprogram=${program} -Dstem=${stem} -P ${CMAKE_CURRENT_LIST_DIR}/DiscoverTests.cmake
    COMMAND_ERROR_IS_FATAL ANY)
endif()
include(${stem}.cmake)
