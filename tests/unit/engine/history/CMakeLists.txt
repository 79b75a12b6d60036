dwcp_test(history SOURCES history_test.cpp LIBS dwcp::history dwcp::native)
