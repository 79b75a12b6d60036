if(TARGET dwcp::scenarios)
  dwcp_test(scenario_runner
    SOURCES aggregate_test.cpp engine_config_test.cpp event_log_test.cpp experiment_test.cpp fault_plan_test.cpp live_messages_test.cpp
      outages_test.cpp progress_meter_test.cpp progress_series_test.cpp result_folder_test.cpp runner_test.cpp shell_words_test.cpp
    LIBS dwcp::scenarios dwcp::cli_agent)
endif()
