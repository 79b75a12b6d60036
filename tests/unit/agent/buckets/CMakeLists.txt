dwcp_test(agent_buckets SOURCES access_test.cpp http_store_test.cpp LIBS dwcp::agent)
