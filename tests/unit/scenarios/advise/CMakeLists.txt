if(TARGET dwcp::advise)
  dwcp_test(advice SOURCES advice_test.cpp LIBS dwcp::advise)
endif()
