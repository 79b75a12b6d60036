if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(migration_simulation
  SOURCES any_moment_test.cpp bounds_test.cpp busy_disk_test.cpp called_off_test.cpp carried_test.cpp figures_test.cpp full_storage_test.cpp guards_test.cpp hand_over_test.cpp hot_pages_test.cpp liar_test.cpp migration_test.cpp
          names_and_versions_test.cpp others_test.cpp path_change_test.cpp path_test.cpp peer_test.cpp pipes_test.cpp post_copy_test.cpp refusals_test.cpp still_guest_test.cpp
          hooks_test.cpp told_test.cpp verdicts/court.cpp waiting_test.cpp two_hosts.cpp ../amst/two_nodes.cpp
  LIBS dwcp::migration dwcp::model dwcp::sim
  TIMEOUT 300)
