if(TARGET dwcp::sim)  # virtual time
  set(in_virtual_time datagram_test.cpp stream_test.cpp)
  set(simulator dwcp::sim)
endif()
dwcp_test(links SOURCES handover_test.cpp link_test.cpp meter_test.cpp ${in_virtual_time} LIBS dwcp::links dwcp::native ${simulator})
