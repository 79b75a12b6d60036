# Some of the random migrations of bench/pba/migration, in virtual time: what was said of them has to hold.
if(DWCP_SANITIZE OR NOT TARGET dwcp_program OR NOT TARGET dwcp_ns3)
  return()
endif()
include(Python)
add_test(NAME forecasts.hold COMMAND ${DWCP_PYTHON} -B ${PROJECT_SOURCE_DIR}/bench/pba/migration/run --worlds 30 --hold)
add_test(NAME forecasts.hold_in_fleets COMMAND ${DWCP_PYTHON} -B ${PROJECT_SOURCE_DIR}/bench/pba/migration/run --fleets --worlds 20 --hold)
set_tests_properties(forecasts.hold forecasts.hold_in_fleets PROPERTIES TIMEOUT 1800 LABELS slow ENVIRONMENT "DWCP_PROGRAM=$<TARGET_FILE:dwcp_program>")
