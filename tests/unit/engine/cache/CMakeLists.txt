dwcp_test(cache SOURCES cache_test.cpp LIBS dwcp::cache dwcp::native dwcp::replication)
