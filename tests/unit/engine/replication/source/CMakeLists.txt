# The source's side of replication, against modelled guests.
if(NOT TARGET dwcp::sim)
  return()
endif()
dwcp_test(replication_source SOURCES block_set_test.cpp bucket_sink_test.cpp loop_test.cpp round_test.cpp
  LIBS dwcp::archive dwcp::model dwcp::native dwcp::replication dwcp::sim)
