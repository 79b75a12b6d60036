dwcp_test(native
  SOURCES host_calls_test.cpp compute_test.cpp congestion_test.cpp datagram_test.cpp deadline_test.cpp host_memory_test.cpp storage_test.cpp stream_test.cpp teardown_test.cpp
          workers_test.cpp
  LIBS dwcp::native)
