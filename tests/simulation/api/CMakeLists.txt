if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(api_simulation SOURCES agents.cpp consolidation_test.cpp drain_races_test.cpp guest_list_test.cpp late_plans_test.cpp late_requests_test.cpp plan_holds_test.cpp plans_test.cpp replication_test.cpp slow_clients_test.cpp LIBS dwcp_ass_crowd dwcp::api dwcp::model dwcp::sim nlohmann_json::nlohmann_json)
