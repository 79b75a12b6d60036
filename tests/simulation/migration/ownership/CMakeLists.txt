if(NOT TARGET dwcp::sim OR NOT TARGET dwcp::engine_keys)
  return()
endif()
dwcp_test(migration_ownership
  SOURCES afterwards_test.cpp keys_test.cpp ledger_disk_test.cpp puppets.cpp scripts_test.cpp theatre.cpp words.cpp ../two_hosts.cpp
          ../verdicts/court.cpp
  LIBS dwcp::migration dwcp::engine_keys dwcp::model dwcp::sim)
