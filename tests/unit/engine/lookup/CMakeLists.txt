dwcp_test(lookup SOURCES governor_test.cpp index_test.cpp indexer_test.cpp search_test.cpp LIBS dwcp::lookup dwcp::native)
