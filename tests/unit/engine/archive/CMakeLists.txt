# Archives of a modelled guest in an in-memory store with faults, in virtual time.
if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(archive SOURCES doubt_test.cpp keys_test.cpp maintenance_test.cpp retention_test.cpp sweep_test.cpp writers_test.cpp
  LIBS dwcp::archive dwcp::model dwcp::native dwcp::replication dwcp::sim)
