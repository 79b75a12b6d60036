# The program is run as its users run it.
dwcp_test(cli RUNS_PROGRAM SOURCES exit_codes_test.cpp outcomes_test.cpp program_test.cpp LIBS dwcp::cli_agent)
# What its commands are made of, without a process.
dwcp_test(cli_parts
  SOURCES cluster/invitations_test.cpp security/credential_watch_test.cpp security/files_test.cpp try/layout_test.cpp try/orders_test.cpp
    try/screen_test.cpp
  LIBS dwcp::cli_try)
find_program(DWCP_SYSTEM_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH)
if(DWCP_SYSTEM_PYTHON)
  foreach(name IN ITEMS calibrate capacity certificates fleet_runs gate import import_answers import_ledger import_platforms membership operations orders page pki printed_text received_files registry scenarios shown spellings statuses transfer_options
      transfer_output try try_orders)
    add_test(NAME cli.${name}
      COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py $<TARGET_FILE:dwcp_program>)
    dwcp_timeout(timeout 300)
    set_tests_properties(cli.${name} PROPERTIES TIMEOUT ${timeout} ENVIRONMENT DWCP_SANITIZE=${DWCP_SANITIZE})
  endforeach()
  # Each case is a test of its own, because together they overrun a nightly shard under a sanitizer.
  set(advise ${CMAKE_CURRENT_SOURCE_DIR}/advise_test.py)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${advise})
  file(STRINGS ${advise} cases REGEX "^    def test_")
  list(TRANSFORM cases REPLACE "^    def test_([^(]+).*" "\\1")
  foreach(case IN LISTS cases)
    add_test(NAME cli.advise.${case}
      COMMAND ${DWCP_SYSTEM_PYTHON} -B ${advise} $<TARGET_FILE:dwcp_program> Advice.test_${case})
    set_tests_properties(cli.advise.${case} PROPERTIES TIMEOUT ${timeout} ENVIRONMENT DWCP_SANITIZE=${DWCP_SANITIZE}
      RUN_SERIAL ON)  # its simulations use all cores
  endforeach()
  add_test(NAME cli.service_unit COMMAND ${DWCP_SYSTEM_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/service_unit_test.py)
endif()
