# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
dwcp_test_part(dirty_trace_check SOURCES check.cpp LIBS dwcp::model)

dwcp_fuzz(dirty_trace
  SOURCES fuzz_dirty_trace.cpp check.cpp
  PARTS tests/paths engine/base/error engine/base/plain_blanks engine/base/plain_text engine/base/units hypervisor/model/dirty_trace hypervisor/model/trace_lines)
