dwcp_test(migration
  SOURCES convergence_test.cpp copy_time_test.cpp forecast_test.cpp hot_pages_test.cpp kept_windows_test.cpp ledger_test.cpp line_turns_test.cpp link_shares_test.cpp memory_sample_test.cpp messages_test.cpp ownership_test.cpp
          path_estimate_test.cpp pipe_chunks_test.cpp read_ahead_test.cpp repairs_test.cpp rounds_test.cpp short_rounds_test.cpp stage_pacer_test.cpp standstill_test.cpp stream_chunks_test.cpp switchover_cost_test.cpp
  LIBS dwcp::migration dwcp::native)
