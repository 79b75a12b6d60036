# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
dwcp_test_part(rate_trace_check SOURCES check.cpp LIBS dwcp::scenario_format)

dwcp_fuzz(rate_trace
  SOURCES fuzz_rate_trace.cpp check.cpp
  PARTS tests/paths engine/base/error engine/base/plain_blanks engine/base/plain_text engine/base/units scenarios/format/calendar_times
    scenarios/format/column_units scenarios/format/iperf_trace scenarios/format/number_table scenarios/format/rate_trace scenarios/format/trace_columns
    scenarios/format/trace_samples
  LIBS nlohmann_json::nlohmann_json)
