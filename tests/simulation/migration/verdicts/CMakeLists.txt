if(NOT TARGET dwcp::sim OR NOT TARGET dwcp::checkers)
  return()
endif()
set(libraries dwcp::migration dwcp::model dwcp::sim dwcp::checkers)
dwcp_test(migration_verdicts
  SOURCES court.cpp majority_test.cpp outside_test.cpp seeds.cpp seeds_test.cpp verdict_test.cpp ../two_hosts.cpp
  LIBS ${libraries}
  TIMEOUT 300)

if(NOT DWCP_BUILD_SLOW_TESTS)
  return()
endif()

# With a bug in the source's half of the engine: as tests/planted does it, and found by seeds.cpp.
set(bug ${PROJECT_SOURCE_DIR}/tests/planted/bugs/uses_an_epoch_twice.cmake)
set(plant ${PROJECT_SOURCE_DIR}/tests/planted/plant.cmake)
set(source ${PROJECT_SOURCE_DIR}/engine/migration/source/outgoing.cpp)
set(planted ${CMAKE_CURRENT_BINARY_DIR}/planted/outgoing.cpp)
add_custom_command(OUTPUT ${planted}
  COMMAND ${CMAKE_COMMAND} -D SOURCE=${source} -D BUG=${bug} -D TO=${planted} -P ${plant}
  DEPENDS ${source} ${bug} ${plant} VERBATIM)
add_library(planted_uses_an_epoch_twice OBJECT ${planted})
get_target_property(migration_libraries dwcp_migration LINK_LIBRARIES)
target_link_libraries(planted_uses_an_epoch_twice PRIVATE dwcp_options ${migration_libraries})
dwcp_test(planted_uses_an_epoch_twice
  SOURCES court.cpp seeds.cpp planted_test.cpp ../two_hosts.cpp
  LIBS ${libraries}
  LABELS slow
  TIMEOUT 300)
target_sources(test_planted_uses_an_epoch_twice PRIVATE $<TARGET_OBJECTS:planted_uses_an_epoch_twice>)
target_link_options(test_planted_uses_an_epoch_twice PRIVATE -Wl,--allow-multiple-definition)
