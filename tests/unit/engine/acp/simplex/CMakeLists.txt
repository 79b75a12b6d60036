dwcp_test(acp_simplex SOURCES core_test.cpp keys_test.cpp parts_test.cpp reader_test.cpp slow_links_test.cpp wire_test.cpp LIBS dwcp::acp_simplex dwcp_simplex_check)
