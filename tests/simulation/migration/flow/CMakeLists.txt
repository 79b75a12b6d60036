if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(migration_flow
  SOURCES board_test.cpp choice_test.cpp ends.cpp fallback_test.cpp intake_test.cpp moves.cpp paths_test.cpp policy_test.cpp puppets.cpp receiver_test.cpp sender_test.cpp
          lookups_test.cpp missed_writes_test.cpp pause_test.cpp sharing_test.cpp stages_test.cpp watch_test.cpp
  LIBS dwcp::migration dwcp::sim)
