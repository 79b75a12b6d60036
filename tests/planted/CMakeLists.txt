# Bugs that are planted into the engine, each in a program of its own, to see that exploring finds them.
if(NOT TARGET dwcp::explore OR NOT TARGET dwcp::sim)
  return()
endif()

if(DWCP_BUILD_SLOW_TESTS)
  # The same test for all of them.
  add_library(planted_test OBJECT planted_test.cpp)
  target_link_libraries(planted_test PRIVATE dwcp_options dwcp::explore dwcp_test_paths GTest::gmock GTest::gtest)
endif()

# planted_bug(NAME): test_planted_NAME, with bugs/NAME.cmake in the engine. Of the component that it is in only the sources
# with the bug are compiled anew. The program has them before the library's, and the linker takes the first of two definitions; since
# the library is compiled with -fPIC, calls within it go where the linker says, too.
function(planted_bug name)
  set(bug ${CMAKE_CURRENT_SOURCE_DIR}/bugs/${name}.cmake)
  include(${bug})
  set(folder ${PROJECT_SOURCE_DIR}/engine/${component})
  set(planted_sources)
  foreach(n RANGE 1 9)
    if(NOT DEFINED file_${n})
      break()
    endif()
    set(planted ${CMAKE_CURRENT_BINARY_DIR}/${name}/${file_${n}})
    add_custom_command(OUTPUT ${planted}
      COMMAND ${CMAKE_COMMAND} -D SOURCE=${folder}/${file_${n}} -D BUG=${bug} -D TO=${planted}
              -P ${CMAKE_CURRENT_SOURCE_DIR}/plant.cmake
      DEPENDS ${folder}/${file_${n}} ${bug} plant.cmake VERBATIM)
    list(APPEND planted_sources ${planted})
  endforeach()
  if(NOT DWCP_BUILD_SLOW_TESTS)
    # Planting costs nothing, and fails with the change that outdates the bug.
    add_custom_target(planted_${name} ALL DEPENDS ${planted_sources})
    return()
  endif()
  add_library(planted_${name} OBJECT ${planted_sources})
  get_target_property(libraries dwcp_${component} LINK_LIBRARIES)
  target_link_libraries(planted_${name} PRIVATE dwcp_options ${libraries})

  set(which ${CMAKE_CURRENT_BINARY_DIR}/${name}/which.cpp)
  file(CONFIGURE OUTPUT ${which} @ONLY CONTENT [==[
#include "tests/planted/which.hpp"
namespace dwcp::scenarios {
const char* const planted_scenario = "@CMAKE_CURRENT_SOURCE_DIR@/scenarios/@scenario@.yaml";
const char* const planted_kind = "@kind@";
}
]==])
  dwcp_test(planted_${name} RUNS_PROGRAM SOURCES ${which} CASES_IN planted_test.cpp LIBS dwcp::explore TIMEOUT 900 LABELS slow)
  target_sources(test_planted_${name} PRIVATE $<TARGET_OBJECTS:planted_test> $<TARGET_OBJECTS:planted_${name}>)
  target_link_options(test_planted_${name} PRIVATE -Wl,--allow-multiple-definition)
endfunction()

planted_bug(resumes_after_hand_over)
planted_bug(counts_chunks_twice)
planted_bug(speaks_before_it_writes)
planted_bug(takes_stale_bases)
