# dwcp_planted_crowd(NAME SOURCE...): test_NAME_planted, of planted_test.cpp in this folder, whose bugs.cmake is in those sources of
# engine/acp/NAME. The program has them before the library's, and the linker takes the first of two definitions (CMakeLists.txt beside
# this file does it so, too). Which bug is at work, `planted_bug` says while it runs.
function(dwcp_planted_crowd name)
  set(bugs ${CMAKE_CURRENT_SOURCE_DIR}/bugs.cmake)
  set(plant ${PROJECT_SOURCE_DIR}/tests/planted/plant.cmake)
  set(planted)
  foreach(source IN LISTS ARGN)
    set(from ${PROJECT_SOURCE_DIR}/engine/acp/${name}/${source})
    set(to ${CMAKE_CURRENT_BINARY_DIR}/planted/${source})
    add_custom_command(OUTPUT ${to} COMMAND ${CMAKE_COMMAND} -D SOURCE=${from} -D BUG=${bugs} -D TO=${to} -P ${plant}
      DEPENDS ${from} ${bugs} ${plant} VERBATIM)
    list(APPEND planted ${to})
  endforeach()
  add_library(${name}_planted OBJECT ${planted})
  target_link_libraries(${name}_planted PRIVATE dwcp_options dwcp::base)
  target_compile_definitions(${name}_planted PRIVATE DWCP_ASSERTIONS=false)  # the checkers must find the bugs unaided
  dwcp_test(${name}_planted ALONE SOURCES planted_test.cpp LIBS dwcp_${name}_crowd LABELS release_only TIMEOUT 600)
  target_sources(test_${name}_planted PRIVATE $<TARGET_OBJECTS:${name}_planted>)
  target_link_options(test_${name}_planted PRIVATE -Wl,--allow-multiple-definition)
endfunction()
