dwcp_test(fields
  SOURCES json_test.cpp
  LIBS dwcp::fields)
