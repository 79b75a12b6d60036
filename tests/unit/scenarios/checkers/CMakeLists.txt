dwcp_test(scenario_checkers SOURCES checkers_test.cpp operator_state_test.cpp points_kept_test.cpp same_registry_test.cpp LIBS dwcp::checkers)
