dwcp_test(itp SOURCES assignment_test.cpp cluster_plan_test.cpp fleets.cpp plan_test.cpp room_test.cpp rule_words_test.cpp search_test.cpp worlds.cpp LIBS dwcp::itp TIMEOUT 600)
